#include "ctl/overview/space.h"

#include <algorithm>
#include <functional>

#include <fmt/format.h>

namespace quorate::ctl::overview {
namespace {

constexpr std::size_t kUsageBarColumns = 16;

std::int64_t whole_of(const Space& space) {
  return space.bytes + space.history_bytes;
}

Space rest_of(const Usage& usage) {
  Space rest = usage.total;
  for (const Space& entry : usage.entries) {
    rest.keys -= entry.keys;
    rest.bytes -= entry.bytes;
    rest.history_bytes -= entry.history_bytes;
  }
  return rest;
}

}  // namespace

SpaceTally::SpaceTally(std::string prefix, std::string separator, std::int64_t depth,
                       std::size_t limit)
    : separator_{std::move(separator)}, depth_{depth}, limit_{limit} {
  usage_.total.key = std::move(prefix);
}

void SpaceTally::add(std::string_view key, std::size_t value_bytes) {
  add(key, {.keys = 1, .bytes = static_cast<std::int64_t>(key.size() + value_bytes)});
}

void SpaceTally::add(std::string_view key, const Space& sizes) {
  std::size_t end = usage_.total.key.size();
  bool is_folder = true;
  for (std::int64_t level = 0; level < depth_ && is_folder; ++level) {
    const auto at = key.find(separator_, end);
    is_folder = at != std::string_view::npos;
    end = is_folder ? at + separator_.size() : key.size();
  }
  // The keys of a folder follow each other, so all entries but the last are complete.
  std::vector<Space>& entries = usage_.entries;
  if (entries.empty() || entries.back().key != key.substr(0, end)) {
    if (entries.size() >= 2 * limit_) keep_largest();
    entries.push_back({.key = std::string{key.substr(0, end)}, .is_folder = is_folder});
  }
  for (Space* space : {&entries.back(), &usage_.total}) {
    space->keys += sizes.keys;
    space->bytes += sizes.bytes;
    space->history_revisions += sizes.history_revisions;
    space->history_bytes += sizes.history_bytes;
  }
}

void SpaceTally::keep_largest() {
  std::ranges::stable_sort(usage_.entries, std::greater{}, whole_of);
  usage_.entries.resize(std::min(usage_.entries.size(), limit_));
}

Usage SpaceTally::finish() && {
  keep_largest();
  return std::move(usage_);
}

std::string usage_text(const Usage& usage, const Style& style) {
  const Space rest = rest_of(usage);
  const auto whole = static_cast<double>(std::max<std::int64_t>(whole_of(usage.total), 1));
  const std::size_t keys_width = std::max<std::size_t>(count_text(usage.total.keys).size(), 4);
  const auto figures = [&](const std::string& size, const std::string& history,
                           const std::string& keys) {
    return fmt::format("{:>8}{}  {:>{}}  ", size,
                       usage.has_history ? fmt::format("{:>9}", history) : "", keys, keys_width);
  };
  const auto figures_of = [&](const Space& space) {
    return figures(bytes_text(space.bytes),
                   space.history_bytes > 0 ? bytes_text(space.history_bytes) : "-",
                   count_text(space.keys));
  };
  const auto bar_of = [&](const Space& space) {
    return style.bar(static_cast<double>(space.bytes) / whole,
                     static_cast<double>(space.history_bytes) / whole, kUsageBarColumns) +
           "  ";
  };
  const std::string no_bar(kUsageBarColumns + 2, ' ');
  const std::string head = figures("SIZE", "HISTORY", "KEYS") + no_bar;
  std::string out = style.paint(Ink::dim, head + "PREFIX OR KEY") + '\n';
  for (const Space& entry : usage.entries) {
    const std::string name = style.key(entry.key);
    out += figures_of(entry) + bar_of(entry) +
           (style.is_terminal ? cut(name, kColumns - head.size()) : name) + '\n';
  }
  if (whole_of(rest) > 0) {
    out += figures_of(rest) + bar_of(rest) + style.paint(Ink::dim, "(the rest)") + '\n';
  }
  return out + style.paint(Ink::bold, figures_of(usage.total) + no_bar + "(total)") + '\n';
}

}  // namespace quorate::ctl::overview
