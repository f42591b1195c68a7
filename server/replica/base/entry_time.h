// The time at which a command entered the Raft log. It travels in the entry, so every member knows
// it, however late it applies the entry. No entry's effect depends on it.
//
//   entry's data   the command   header { 1001: fixed64 nanoseconds since 1970 }
//
// The last 13 bytes repeat the field `header` of InternalRaftRequest. etcd merges it into the first
// header, and skips the time. In a plain v2 request it skips all of it.
//
// The proposing member writes the time, and a leader replaces it in a forwarded proposal. Entries
// from etcd have none, and get none.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "common/clock.h"
#include "common/shared_bytes.h"

namespace quorate::replica {

inline constexpr std::size_t kEntryTimeBytes = 13;

// Returns the position after the written bytes.
char* put_entry_time(Clock::Wall time, char* at);
// Requires: `command` has no time.
[[nodiscard]] SharedBytes with_entry_time(std::string_view command, Clock::Wall time);

[[nodiscard]] std::optional<Clock::Wall> entry_time(std::string_view data);
[[nodiscard]] std::string_view without_entry_time(std::string_view data);
[[nodiscard]] inline bool is_same_command(const SharedBytes& a, const SharedBytes& b) {
  return without_entry_time(a.view()) == without_entry_time(b.view());
}

}  // namespace quorate::replica
