// Segments-to-be: files written ahead of need, so that an append changes no metadata. A write and
// fdatasync of 4 KB into such a file took 115 us where the same into a file that was only allocated
// (fallocate) took 218 us, and 202 us where the file had to grow.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "server/wal/directory.h"
#include "server/wal/disk.h"

namespace quorate::wal {

// Thread: wal thread. Safe to be interrupted anywhere: a spare counts for nothing, and one that is
// too small is removed.
class SegmentPreallocator {
 public:
  SegmentPreallocator(Disk& disk, std::filesystem::path dir, std::vector<SpareFile> found);

  struct Taken {
    std::filesystem::path path;
    std::uint64_t bytes = 0;
    std::unique_ptr<DiskFile> file;
  };
  // A spare of at least `bytes`, no longer one of ours; written now if there is none. What it holds
  // may still have to be synced.
  Result<Taken> take(std::uint64_t bytes);

  [[nodiscard]] bool has(std::uint64_t bytes) const;
  // One slice of work towards a spare of `bytes`, synced, so that nothing waits long. True when
  // has(bytes).
  Result<bool> prepare(std::uint64_t bytes);

  // Makes a spare of a segment whose file has `bytes`, or removes it if spares should have more (or
  // not as many), or there are enough. Durable when it returns.
  Status recycle(const std::filesystem::path& segment, std::uint64_t bytes,
                 std::uint64_t bytes_wanted);

  // Removes those of more than `bytes`, durably.
  Status remove_larger(std::uint64_t bytes);

  [[nodiscard]] std::uint64_t disk_bytes() const;

 private:
  struct Growing {
    SpareFile spare;
    std::unique_ptr<DiskFile> file;
    std::string zeros;  // one slice
  };

  [[nodiscard]] std::filesystem::path path(const SpareFile& spare) const;
  [[nodiscard]] std::optional<unsigned> free_slot() const;
  template <class Doomed>
  Status remove_ready(Doomed&& is_doomed);
  Status begin_growing();
  Status grow(std::uint64_t bytes);  // by one slice

  Disk& disk_;
  std::filesystem::path dir_;
  std::vector<SpareFile> ready_;
  std::optional<Growing> growing_;
};

}  // namespace quorate::wal
