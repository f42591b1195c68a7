#include "ctl/transfer/problems.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ctl/transfer/read/entry.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::size_t kListedLinesMax = 8;
constexpr std::size_t kProblemsMax = 20;

}  // namespace

void LineList::add(std::uint64_t line) {
  if (!first_.empty() && first_.back() == line) return;
  if (++count_ <= kListedLinesMax) first_.push_back(line);
}

std::string LineList::text() const {
  const std::uint64_t more = count_ - first_.size();
  return fmt::format("{} {}{}", count_ == 1 ? "line" : "lines", fmt::join(first_, ", "),
                     more == 0 ? "" : fmt::format(" and {} more", more));
}

Status Problems::note(const Error& error) {
  const auto [line, why] = parts_of_bad_line(error);
  auto found = std::ranges::find(problems_, why, &Problem::why);
  if (found == problems_.end()) {
    if (problems_.size() == kProblemsMax) return bad_line(line, "too many errors; the check stops");
    found = problems_.insert(found, {why, {}});
  }
  found->lines.add(line);
  return {};
}

std::vector<std::string> Problems::texts() const {
  std::vector<std::string> texts;
  texts.reserve(problems_.size());
  for (const Problem& problem : problems_)
    texts.push_back(problem.lines.text() + ": " + problem.why);
  return texts;
}

}  // namespace quorate::ctl::transfer
