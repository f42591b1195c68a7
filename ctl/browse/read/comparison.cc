#include "ctl/browse/read/comparison.h"

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/browse/text/shown.h"

namespace quorate::ctl::browse {
namespace {

bool had_keys(Source& source, const std::string& prefix, std::int64_t revision) {
  View view{source, revision};
  const auto found = has_keys(view, prefix);
  return found && *found;
}

}  // namespace

Result<std::int64_t> compare(Entries& before, Entries& after, ProgressLine& progress,
                             FunctionRef<Status(const Difference&)> visit, Compared compared) {
  static constexpr std::int64_t kKeysPerProgress = 1000;
  for (std::int64_t keys = 1;; ++keys) {
    const auto left = before.peek();
    if (!left) return left.error();
    const auto right = after.peek();
    if (!right) return right.error();
    Difference pair{*left, *right};
    if (pair.before == nullptr && pair.after == nullptr) return keys - 1;
    if (pair.before != nullptr && pair.after != nullptr) {
      const int order = pair.before->key.compare(pair.after->key);
      if (order < 0) pair.after = nullptr;
      if (order > 0) pair.before = nullptr;
    }
    const bool is_same = pair.is_equal() && (compared == Compared::values_and_leases ||
                                             pair.before->mod_revision == pair.after->mod_revision);
    if (!is_same) {
      if (Status visited = visit(pair); !visited) return visited.error();
    }
    if (pair.before != nullptr) before.pop();
    if (pair.after != nullptr) after.pop();
    if (keys % kKeysPerProgress == 0 && progress.is_due()) {
      progress.show("Compared " + counted(keys, "key"));
    }
  }
}

std::string no_match_text(Source& source, const Scope& scope, std::int64_t from, std::int64_t to) {
  const std::string& prefix = scope.prefix;
  const std::string when =
      fmt::format("at revision {}{}", from, from == to ? "" : fmt::format(" or {}", to));
  if (!scope.range_end.empty()) return "no key is in that range, " + when;
  const std::string text =
      fmt::format("{} {}, {}", scope.is_exact ? "no key is named" : "no key begins with",
                  go_quoted(prefix), when);
  const auto is_used = [&](const std::string& other) {
    return !other.empty() && (had_keys(source, other, from) || had_keys(source, other, to));
  };
  if (scope.is_exact && is_used(prefix)) return text + ". For a prefix, omit --exact";
  if (prefix.find_first_of("*?") != std::string::npos) {
    return text + ". A prefix is literal: * and ? are not wildcards";
  }
  const std::string other = prefix.starts_with('/') ? prefix.substr(1) : '/' + prefix;
  return is_used(other) ? text + ". Some keys begin with " + go_quoted(other) : text;
}

}  // namespace quorate::ctl::browse
