#include "ctl/transfer/duplicates.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

namespace quorate::ctl::transfer {
namespace {

// The hashes that more than one key has.
Result<std::set<std::size_t>> repeated_hashes(const Spool& spool) {
  std::set<std::size_t> repeated;
  if (spool.is_ascending()) return repeated;
  std::vector<std::size_t> hashes;
  hashes.reserve(spool.count());
  const Status done = spool.for_each([&](Entry&& entry) -> Status {
    hashes.push_back(std::hash<std::string>{}(entry.key));
    return {};
  });
  if (!done) return done.error();
  std::ranges::sort(hashes);
  for (std::size_t i = 1; i < hashes.size(); ++i) {
    if (hashes[i] == hashes[i - 1]) repeated.insert(hashes[i]);
  }
  return repeated;
}

struct Occurrence {
  std::uint64_t position;
  std::uint64_t line;
  std::uint64_t layer;
};

}  // namespace

Result<LineList> settle_duplicates(Spool& spool,
                                   const std::function<bool(const Entry&)>& is_replaced,
                                   Problems& problems) {
  const auto repeated = repeated_hashes(spool);
  if (!repeated) return repeated.error();
  if (repeated->empty() && !is_replaced) return LineList{};
  std::map<std::string, Occurrence> latest;
  std::map<std::uint64_t, std::uint64_t> dropped;  // lines by position
  std::uint64_t position = 0;
  const Status done = spool.for_each([&](Entry&& entry) -> Status {
    const Occurrence here{position++, entry.line, entry.layer};
    if (is_replaced && is_replaced(entry)) dropped.emplace(here.position, here.line);
    if (!repeated->contains(std::hash<std::string>{}(entry.key))) return {};
    const auto [found, is_new] = latest.emplace(entry.key, here);
    if (is_new) return {};
    if (found->second.layer == here.layer) {
      return problems.note(
          bad_line(here.line, fmt::format("the key {} is also in line {}; remove one of them",
                                          quoted_name(entry.key), found->second.line)));
    }
    dropped.emplace(found->second.position, found->second.line);
    found->second = here;
    return {};
  });
  if (!done) return done.error();
  LineList lines;
  std::set<std::uint64_t> positions;
  for (const auto& [at, line] : dropped) {
    positions.insert(at);
    lines.add(line);
  }
  spool.drop(std::move(positions));
  return lines;
}

}  // namespace quorate::ctl::transfer
