// Protects readers of a mapped file. Reading a page that the disk cannot deliver, or that lies
// beyond the end of a truncated file, raises SIGBUS, which would end the process. Our handler maps
// a page of zeros there instead. Zeros can pass for data, so a reader must copy what it needs, and
// then ask MappedFile::is_valid().
#pragma once

#include <cstddef>
#include <cstdint>

namespace quorate::bus_guard {

// Guards the range on all threads until unguard(). Does nothing if too many ranges are guarded.
void guard(const void* address, std::size_t size);
void unguard(const void* address);

// The number of pages that this process has read as zeros so far. A disk's read error counts too.
[[nodiscard]] std::uint64_t failed_reads();

}  // namespace quorate::bus_guard
