#include "ctl/transfer/flattener.h"

#include <algorithm>

#include <fmt/format.h>

namespace quorate::ctl::transfer {
namespace {

// A map of a million values must not stay in memory.
constexpr std::size_t kValueNamesMax = 10'000;

}  // namespace

Error Flattener::no_map(std::uint64_t line) const {
  const std::string text = R"(--flatten needs a map such as {"db": {"port": 5432}}. )";
  return bad_line(
      line,
      text + (is_in_directory_
                  ? "Put the data below a name, or change the file's extension to store it whole"
                  : "For a list of records, omit --flatten"));
}

Status Flattener::begin_list(std::uint64_t line) {
  return levels_.empty() ? Status{no_map(line)} : open(line, 0);
}

Status Flattener::end_list() {
  const auto is_list = [](const Level& level) { return level.next_index.has_value(); };
  if (std::ranges::count_if(levels_, is_list) == 1) {
    outer_lists_[folder_] = levels_.back().next_index.value_or(0);
  }
  return close();
}

Status Flattener::open(std::uint64_t line, std::optional<std::uint64_t> first_index) {
  if (levels_.size() == kNestingMax) return nested_too_deeply(line);
  const std::size_t folder_bytes = folder_.size();
  if (levels_.empty()) {
    ++outer_maps_;
  } else {
    if (awaits_name()) return nested_name(line);
    if (Status is_new = check_name(levels_.back().nested_lines); !is_new) return is_new;
    if (Status is_new = check_name(levels_.back().value_lines); !is_new) return is_new;
    if (name_) levels_.back().nested_lines.emplace(*name_, name_line_);
    const std::string name = take_name();
    folder_.append(name).append(name.ends_with('/') ? "" : "/");
  }
  if (first_index && document_ > 0) later_lists_[folder_] = document_;
  levels_.push_back({folder_bytes, first_index, {}, {}});
  return {};
}

Status Flattener::close() {
  folder_.resize(levels_.back().folder_bytes);
  levels_.pop_back();
  return {};
}

// Parsers reject a name that a map has twice, or keep only its last value. None merges the values.
Status Flattener::check_name(const std::map<std::string, std::uint64_t>& lines) const {
  const auto found = name_ ? lines.find(*name_) : lines.end();
  if (found == lines.end()) return {};
  return bad_line(name_line_,
                  fmt::format("the name {} is also in line {}; join the two, or remove one",
                              quoted_name(*name_), found->second));
}

std::string Flattener::take_name() {
  auto& index = levels_.back().next_index;
  return index ? std::to_string((*index)++) : *std::exchange(name_, std::nullopt);
}

Status Flattener::text(std::string text, std::uint64_t line) {
  if (levels_.empty()) {
    return text.starts_with("<<<<<<< ") ? bad_line(line, "resolve this merge conflict")
                                        : no_map(line);
  }
  given_bytes_ += text.size();
  if (awaits_name()) {
    name_ = std::move(text);
    name_line_ = line;
    return {};
  }
  return take_value(std::move(text), line);
}

Status Flattener::null(std::uint64_t line) {
  if (levels_.empty()) return no_map(line);
  if (awaits_name()) return null_name(line);
  return take_value(std::nullopt, line);
}

Status Flattener::take_value(std::optional<std::string> value, std::uint64_t line) {
  constexpr std::uint64_t kSeparatorBytes = 2;
  given_bytes_ += kSeparatorBytes;
  repeated_bytes_ += folder_.size();
  if (has_grown_too_much(repeated_bytes_, given_bytes_)) {
    return bad_line(line,
                    "the keys repeat their folders, and so take more than 64 MiB and 100 times "
                    "the file's size; shorten the names around this value");
  }
  Level& level = levels_.back();
  if (Status is_new = check_name(level.nested_lines); !is_new) return is_new;
  if (name_ && level.value_lines.size() < kValueNamesMax) {
    level.value_lines.emplace(*name_, name_line_);
  }
  const std::uint64_t begin = name_ ? name_line_ : line;
  const bool is_null = !value;
  return take_({.key = folder_ + take_name(),
                .value = std::move(value).value_or(""),
                .line = begin,
                .layer = document_,
                .is_null = is_null,
                .document = document_});
}

bool Flattener::is_in_replaced_list(std::string_view key, std::uint64_t document) const {
  for (std::size_t size = 1; size < key.size(); ++size) {
    if (key[size - 1] != '/' || key[size] < '0' || key[size] > '9') continue;
    const auto found = later_lists_.find(key.substr(0, size));
    if (found != later_lists_.end() && found->second > document) return true;
  }
  return false;
}

}  // namespace quorate::ctl::transfer
