// The promises for clients' memory, and the numbers behind them. An earlier promise wins.
//
//   1. The member stays within its memory, and keeps its place in the cluster.
//   2. Small requests, keep-alives, health checks and peers do not wait for clients.
//   3. A client that makes any progress is slowed, not closed, unless measured memory endangers 1.
//   4. A stalled transfer is ended only if somebody waits for the memory, and ending it helps.
//   5. Every wait ends, at worst with an error that the client can retry.
//
// http::MemoryQueue decides who waits, and net::Account who is closed. Neither judges a client's
// speed. tests/stress/overload/simulation checks the promises.
//
//   who waits     for what                                   meanwhile it keeps
//   an upload     its whole length, in upload_budget()       one window of its body
//   a write       a place among the writes being committed   its body
//   a response    its size, in the budget                    nothing: it is built anew
//   a watcher     the size of its next events, likewise      its revision
//
// Below, `memory` is the limit of the process, and `budget` that of one queue. With a limit of
// 256 MiB, the budget for responses is 64 MiB, and the margin 32 MiB.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace quorate::net {

// Longer than a round trip. The policy does not tell shorter times apart.
inline constexpr std::chrono::milliseconds kMoment{500};
// A transfer that moves nothing for this long is stalled. Ordinary clients pause for five seconds.
inline constexpr std::chrono::milliseconds kStallTime{7000};

// ---- Who never waits

// A keep-alive or a lock. It takes less memory than its stream, so it never waits.
inline constexpr std::size_t kTinyBytes = 1024;
// A request of one frame, and a response of one window. To delay them would save next to nothing.
inline constexpr std::size_t kSmallBytes = 16 * 1024;
inline constexpr std::size_t kSmallResponseBytes = 64 * 1024;
// They wait only behind this much on their own connection, or a burst of them would be unbounded.
inline constexpr std::size_t kOwnBytes = 256 * 1024;
// A connection that has sent such a burst keeps narrow windows until its input has fallen to this.
inline constexpr std::size_t kBurstOverBytes = kOwnBytes / 4;

// ---- Who waits

// Uploads have their own queue, with this part of --client-memory-bytes.
constexpr std::size_t upload_budget(std::size_t client_memory) {
  return client_memory / 4;
}
// A wait for more than this might never end, because some bytes are always being sent.
constexpr std::size_t longest_awaited(std::size_t budget) {
  return budget - budget / 8;
}
// Most bodies without a length are far below the size limit, so several must fit.
constexpr std::size_t unknown_length_max(std::size_t budget) {
  return longest_awaited(budget) / 8;
}
// Building responses takes the event loop's time. More in one tick would delay heartbeats.
inline constexpr std::size_t kTickBytesMax = std::size_t{16} << 20;
constexpr std::size_t tick_bytes_max(std::size_t budget) {
  return std::min(budget / 8, kTickBytesMax);
}
// While memory is short, no large transfer begins if the others hold more than this.
constexpr std::size_t budget_while_short(std::size_t budget) {
  return budget / 4;
}

// ---- Who passes a full queue

// Each group of similar requests passes with this much, so that many groups fit.
constexpr std::size_t passing_part(std::size_t budget) {
  return budget / 32;
}
// A group of at most this many of the waiting requests is not the crowd, and goes first.
constexpr std::size_t small_group_max(std::size_t waiting) {
  return waiting / 8;
}
// While memory is short, long requests pass with less, or the account would close them again.
constexpr std::size_t passing_while_short(std::size_t budget) {
  return budget / 2;
}
// Nothing passes beyond this, which only a response of several budgets reaches.
constexpr std::size_t passing_ends_at(std::size_t budget) {
  return 3 * budget;
}

// ---- Who is ended for a request that waits

// Stalled transfers may keep this much. With a budget of 64 MB, a list of 10 MB tolerates 13 MB. So
// it waits for the other lists, and a paused backup of half a megabyte stays.
constexpr std::size_t tolerated_stalls(std::size_t budget, std::size_t awaited) {
  return (budget - awaited) / 4;
}
// A watcher resumes at its revision, but other transfers start over. So they end first only if they
// hold this many times as much.
inline constexpr std::size_t kRestartCost = 8;

// ---- Who is closed near the memory limit

// Left over for what nobody has counted. The program's code and the kernel need 24 MiB.
constexpr std::size_t memory_margin(std::size_t memory) {
  return std::clamp(std::size_t{24} << 20, memory / 8, memory / 4);
}
// With less than this, clients are not the cause of short memory, and budgets do not shrink.
constexpr std::size_t clients_matter_from(std::size_t memory) {
  return memory / 8;
}
// Clients always keep this. If the store takes the rest, to close them would save nothing.
constexpr std::size_t clients_keep(std::size_t memory) {
  return memory / 4;
}
// Holders that are cheap to close free this much beyond the excess, so that closing is rare.
constexpr std::size_t headroom_after_closing(std::size_t margin) {
  return margin / 8;
}
// The others pay only if the excess passes the first figure, and only down to the second.
constexpr std::size_t emergency_excess(std::size_t margin) {
  return margin / 2;
}
constexpr std::size_t excess_after_emergency(std::size_t margin) {
  return margin / 4;
}
// The transfers of a working client will end by themselves, so they count this many times less.
inline constexpr std::size_t kMovingDiscount = 8;

// ---- Measuring

// The process is measured only while its clients may have left more garbage than this.
constexpr std::size_t unmeasured_garbage_max(std::size_t memory) {
  return memory / 16;
}
// Above this, the allocator returns free pages at once.
constexpr std::size_t purge_from(std::size_t memory) {
  return memory - memory / 4;
}

}  // namespace quorate::net
