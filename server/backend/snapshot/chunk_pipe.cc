#include "server/backend/snapshot/chunk_pipe.h"

#include <utility>

namespace quorate::backend {

ChunkPipe::Outcome ChunkPipe::push(Chunk& chunk, Instant latest) {
  std::unique_lock lock{mutex_};
  const bool is_in_time = has_capacity_.wait_until(
      lock, latest, [this] { return is_closed_ || chunks_.size() < kChunksMax; });
  if (is_closed_) return Outcome::closed;
  if (!is_in_time) return Outcome::full;
  if (consumer_) {
    hand_over(std::move(chunk), std::exchange(consumer_, nullptr));
  } else {
    chunks_.push_back(std::move(chunk));
  }
  return Outcome::taken;
}

void ChunkPipe::take(Callback<void(Chunk)> done) {
  const std::lock_guard lock{mutex_};
  if (chunks_.empty()) {
    consumer_ = std::move(done);
    return;
  }
  hand_over(std::move(chunks_.front()), std::move(done));
  chunks_.pop_front();
  // Wake the producer only when the queue is half empty, so that it wakes less often.
  if (chunks_.size() == kChunksMax / 2) has_capacity_.notify_one();
}

void ChunkPipe::close() {
  Callback<void(Chunk)> dropped;  // destroyed after the lock is released: it may own objects
  const std::lock_guard lock{mutex_};
  dropped = std::exchange(consumer_, nullptr);
  is_closed_ = true;
  has_capacity_.notify_one();
}

void ChunkPipe::hand_over(Chunk chunk, Callback<void(Chunk)> done) {
  executor_.post(
      [chunk = std::move(chunk), done = std::move(done)]() mutable { done(std::move(chunk)); });
}

}  // namespace quorate::backend
