// A bounded queue of chunks between the thread that produces a snapshot and the thread that sends
// it, so that both work at the same time.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>

#include "common/callback.h"
#include "common/executor.h"
#include "server/replica/maintenance_port.h"

namespace quorate::backend {

// Thread: two threads, one at each end.
class ChunkPipe {
 public:
  using Instant = std::chrono::steady_clock::time_point;
  using Chunk = Result<replica::SnapshotStream::Chunk>;

  explicit ChunkPipe(Executor& taking_executor) : executor_{taking_executor} {}

  // ---- The producer

  enum class Outcome : std::uint8_t { taken, full, closed };
  // Waits for capacity until `latest`. Moves from `chunk` only if the outcome is `taken`.
  [[nodiscard]] Outcome push(Chunk& chunk, Instant latest = Instant::max());

  // ---- The consumer

  // Calls `done` on the consumer's executor with the next chunk. Only one call may be pending.
  void take(Callback<void(Chunk)> done);
  // The consumer wants no more chunks.
  void close();

 private:
  static constexpr std::size_t kChunksMax = 32;

  void hand_over(Chunk chunk, Callback<void(Chunk)> done);

  Executor& executor_;
  std::mutex mutex_;  // guards what follows
  std::condition_variable has_capacity_;
  std::deque<Chunk> chunks_;
  Callback<void(Chunk)> consumer_;  // a pending take(); set only while `chunks_` is empty
  bool is_closed_ = false;
};

}  // namespace quorate::backend
