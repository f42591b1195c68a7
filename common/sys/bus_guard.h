// Protects readers of a mapped file that is truncated. Reading a page beyond the new end raises
// SIGBUS, which would end the process. Our handler maps a page of zeros there instead. Readers
// reject zeros as invalid, so a truncated file causes an error, not a crash.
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
