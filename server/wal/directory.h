// The files of a WAL's directory:
//
//   0000002a.wal   segment 42; the WAL is all of them, in order, without gaps
//   00000029.kept  segment 41, which only followers still need. It is not part of the WAL any more,
//                  and the next start deletes it
//   spare-0        a future segment: preallocated, or recycled from an old one. Only the size of
//   spare-1        such a file matters
//   LOCK           locked while a WAL is open
//
// The WAL never touches any other file.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "common/fs/disk.h"

namespace quorate::wal {

inline constexpr unsigned kPreallocatedSlots = 2;

std::string segment_name(std::uint32_t sequence);
std::string kept_name(std::uint32_t sequence);
std::string preallocated_name(unsigned slot);
std::filesystem::path lock_path(const std::filesystem::path& dir);

struct SegmentFile {
  std::uint32_t sequence = 0;
  std::uint64_t bytes = 0;
};

struct PreallocatedFile {
  unsigned slot = 0;
  std::uint64_t bytes = 0;
};

struct Directory {
  std::vector<SegmentFile> segments;  // by sequence
  std::vector<PreallocatedFile> preallocator;
  std::vector<std::string> kept;     // names
  std::vector<std::string> ignored;  // names
};

// Code::not_found: there is no such directory. Code::data_loss: a segment is missing.
Result<Directory> read_directory(Disk& disk, const std::filesystem::path& dir);
Status remove_kept(Disk& disk, const std::filesystem::path& dir);

}  // namespace quorate::wal
