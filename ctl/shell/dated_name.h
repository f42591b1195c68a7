// The names that `snapshot save` gives to the files in a folder.
//
//   snapshot-20270102T031500Z.db                           the time, in UTC
//   snapshot-20270102T031500Z-cdf818194e3a8c32-r58311.db   with --keep: also cluster and revision
//
// A packed file ends in .db.zst or .db.zst.age.
#pragma once

#include <cstdint>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::ctl {

inline constexpr std::string_view kDatedNameBegin = "snapshot-";

// The cluster just before the transfer began. The snapshot may hold later revisions too.
struct SavedState {
  std::uint64_t cluster = 0;
  std::int64_t revision = 0;
};

struct DatedName {
  std::time_t time = 0;
  std::optional<SavedState> state{};
  std::string ending{};  // begins with ".db"

  [[nodiscard]] std::string text() const;
};

// Nothing unless `snapshot save` could have given this very name to a current snapshot.
[[nodiscard]] std::optional<DatedName> parse_dated_name(const std::string& name);

}  // namespace quorate::ctl
