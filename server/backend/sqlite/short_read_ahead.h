// Replaces the kernel's read-ahead for SQLite's files, so that a scan cannot fill the disk's queue.
//
// The kernel keeps two windows in flight for a sequential reader, each of up to several megabytes.
// A write of the WAL goes to the disk two or three times, and waits behind those windows each time.
//
// All connections take part, not only those that scan. The kernel marks a page of each window, and
// whoever reads that page starts the next window (mm/readahead.c). So one window would lead a scan
// through the whole file.
#pragma once

#include <cstddef>

namespace quorate::backend {

// The most that one reader has in flight. A disk of 125 MB/s needs 2 ms for it. The kernel has as
// much in flight with its default of read_ahead_kb = 128.
inline constexpr std::size_t kReadAheadBytes = std::size_t{256} << 10;

// Call once, before the first connection. Returns false if SQLite's system calls cannot be
// replaced.
[[nodiscard]] bool use_short_read_ahead();

}  // namespace quorate::backend
