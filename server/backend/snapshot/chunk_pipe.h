// A snapshot between the thread that makes it and the home that sends it: a bounded number of
// pieces, so that both ends work at the same time.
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

  // ---- The making end

  enum class Outcome : std::uint8_t { taken, full, closed };
  // Waits for room until `latest`. The piece is moved from only if it is taken.
  [[nodiscard]] Outcome push(Chunk& chunk, Instant latest = Instant::max());

  // ---- The taking end

  // The next piece, once there is one. Called back on this end's home, one at a time.
  void take(Callback<void(Chunk)> done);
  // Nobody takes any more.
  void close();

 private:
  static constexpr std::size_t kChunksMax = 32;

  void hand_over(Chunk chunk, Callback<void(Chunk)> done);

  Executor& executor_;
  std::mutex mutex_;  // guards what follows
  std::condition_variable has_capacity_;
  std::deque<Chunk> chunks_;
  Callback<void(Chunk)> consumer_;  // waits for a piece; there is none then
  bool is_closed_ = false;
};

}  // namespace quorate::backend
