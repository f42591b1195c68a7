// Passes a snapshot from the thread that produces it to the thread that sends it. Chunks are passed
// on directly as long as the consumer keeps up. Otherwise the rest goes to a temporary file, as
// fast as the disk allows. The producer must finish quickly, because it holds a read transaction,
// and SQLite cannot restart the write-ahead file until that transaction ends.
//
// If the disk has no space for the temporary file, the producer runs at the consumer's pace. The
// write-ahead file then grows with every write. The snapshot is aborted before the disk is full.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "common/callback.h"
#include "common/executor.h"
#include "common/fs/temp_file.h"
#include "common/result.h"
#include "common/sys/disk_space.h"
#include "server/backend/queues/bounded_queue.h"
#include "server/backend_port/maintenance_port.h"

namespace quorate::backend {

// True if a snapshot must give up its read transaction: three quarters of the space for data are
// gone since it began to wait, or half of the space that is reserved for the WAL.
[[nodiscard]] bool is_running_out(const DiskSpace& first, const DiskSpace& now);

// Thread: two threads, one at each end.
class ChunkOutlet {
 public:
  using Chunk = replica::SnapshotStream::Chunk;

  using SpaceOf = std::function<std::optional<DiskSpace>(const std::filesystem::path&)>;

  // The temporary file is created in `directory`, without a name.
  ChunkOutlet(
      std::filesystem::path directory, Executor& taking_executor,
      SpaceOf space_of = [](const std::filesystem::path& path) { return disk_space(path); })
      : directory_{std::move(directory)},
        space_of_{std::move(space_of)},
        executor_{taking_executor} {}

  // ---- The producer

  // Announces the snapshot's size. From now on the consumer's speed is measured.
  void begin(std::uint64_t bytes);
  [[nodiscard]] Status add(std::string chunk);
  // Call after the last add(). Sends the temporary file's content in chunks of `chunk_bytes`.
  [[nodiscard]] Status finish(std::size_t chunk_bytes);
  // Sends data that follows the snapshot, or the error that ends it.
  void push(Result<Chunk> part) { (void)queue_.push(part); }

  // ---- The consumer

  // Calls `done` with the next chunk: at once if it is ready, else on the consumer's executor. So a
  // busy loop is not limited to one chunk in each turn. Requires: no call is pending.
  void take(Callback<void(Result<Chunk>)> done);
  // The consumer wants no more chunks.
  void close() { queue_.close(); }

 private:
  static constexpr std::size_t kQueuedChunksMax = 32;

  // False: the consumer is slow, so `part` and the rest of the snapshot go to the file.
  [[nodiscard]] Result<bool> pass_on(Result<Chunk>& part);
  [[nodiscard]] Status look_at_disk();

  std::filesystem::path directory_;
  SpaceOf space_of_;
  Executor& executor_;
  std::optional<DiskSpace> first_space_;  // when the consumer was first found to be slow
  std::chrono::nanoseconds timeout_{};    // how much longer the producer will wait
  std::uint64_t size_ = 0;
  std::uint64_t sent_ = 0;
  TempFile file_;  // the chunks that the consumer was too slow to take
  BoundedQueue<Result<Chunk>> queue_{kQueuedChunksMax};
};

}  // namespace quorate::backend
