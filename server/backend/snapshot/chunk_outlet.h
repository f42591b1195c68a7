// An image of the table on its way from the thread that makes it to a home that sends it: given on
// while it is made, if the other end takes it fast enough. The rest goes to a file, as fast as the
// disk takes it, and waits there: as long as an image is made, the table's past is held, and the
// write-ahead file cannot be used anew.
//
// If the disk has no room for that file, the image is made at the pace of the other end. The
// write-ahead file then grows with every write. The image is given up before that fills the disk.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "common/callback.h"
#include "common/executor.h"
#include "common/result.h"
#include "common/sys/disk_space.h"
#include "server/backend/snapshot/chunk_pipe.h"
#include "server/backend/snapshot/unnamed_file.h"

namespace quorate::backend {

// Thread: two threads, one at each end.
class ChunkOutlet {
 public:
  using Chunk = replica::SnapshotStream::Chunk;

  using SpaceOf = std::function<std::optional<DiskSpace>(const std::filesystem::path&)>;

  // The file lies in `directory`, without a name.
  ChunkOutlet(
      std::filesystem::path directory, Executor& taking_executor,
      SpaceOf space_of = [](const std::filesystem::path& path) { return disk_space(path); })
      : directory_{std::move(directory)}, space_of_{std::move(space_of)}, pipe_{taking_executor} {}

  // ---- The making end

  // So much will come. From now on, the other end has to be fast.
  void begin(std::uint64_t bytes);
  [[nodiscard]] Status add(std::string_view chunk);
  // All was made: gives on what was kept, in pieces of so many bytes.
  [[nodiscard]] Status finish(std::size_t chunk_bytes);
  // What comes behind the image, or the error that ends it.
  void push(Result<Chunk> part) { (void)pipe_.push(part); }

  // ---- The taking end: see ChunkPipe

  void take(Callback<void(Result<Chunk>)> done) { pipe_.take(std::move(done)); }
  void close() { pipe_.close(); }

 private:
  // False: the other end is slow, and the rest of the image goes to the file.
  [[nodiscard]] Result<bool> pass_on(std::string_view chunk);
  [[nodiscard]] Status look_at_disk();

  std::filesystem::path directory_;
  SpaceOf space_of_;
  std::optional<DiskSpace> first_space_;  // when the other end was first found to be slow
  std::chrono::nanoseconds timeout_{};    // how much longer the making end will wait
  std::uint64_t size_ = 0;
  std::uint64_t sent_ = 0;
  UnnamedFile file_;  // of what was not sent while the image was made
  ChunkPipe pipe_;
};

}  // namespace quorate::backend
