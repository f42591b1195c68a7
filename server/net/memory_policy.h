// The promises for clients' memory, and the numbers behind them. An earlier promise wins.
//
//   1. The member stays within its memory, and keeps its place in the cluster.
//   2. Small requests, keep-alives, health checks and peers do not wait for clients.
//   3. A client that makes any progress is slowed, not closed, unless measured memory endangers 1.
//   4. A stalled transfer is ended only if somebody waits for the memory, and ending it helps.
//   5. Every wait ends, at worst with an error that the client can retry.
//
// http::MemoryQueue decides who waits, and net::Account who is closed. Neither judges a client's
// speed. tests/overload/simulation checks the promises.
#pragma once

#include <chrono>
#include <cstddef>

namespace quorate::net {

// A keep-alive or a lock. It takes less memory than its stream, so it never waits.
inline constexpr std::size_t kTinyBytes = 1024;
// A request of one frame, and a response of one window. To delay them would save next to nothing.
inline constexpr std::size_t kSmallBytes = 16 * 1024;
inline constexpr std::size_t kSmallResponseBytes = 64 * 1024;
// They wait only behind this much on their own connection, or a burst of them would be unbounded.
inline constexpr std::size_t kOwnBytes = 256 * 1024;

// Longer than a round trip. The policy does not tell shorter times apart.
inline constexpr std::chrono::milliseconds kMoment{500};
// A transfer that moves nothing for this long is stalled. Ordinary clients pause for five seconds.
inline constexpr std::chrono::milliseconds kStallTime{7000};

// A part that matters, of the memory or of a budget.
[[nodiscard]] constexpr std::size_t large_part(std::size_t bytes) {
  return bytes / 4;
}
// A part that is left over for what nobody has counted.
[[nodiscard]] constexpr std::size_t margin_of(std::size_t bytes) {
  return bytes / 8;
}
// The program's code and the kernel need this margin under any limit.
inline constexpr std::size_t kMarginBytesMin = std::size_t{24} << 20;
// A group passes a full queue with this part of the budget, so that many groups fit.
inline constexpr std::size_t kPassingGroups = 32;
// Building responses takes the event loop's time. More in one tick would delay heartbeats.
inline constexpr std::size_t kTickBytesMax = std::size_t{16} << 20;

}  // namespace quorate::net
