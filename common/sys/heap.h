// Measures the process's heap, and returns unused memory to the system.
//
// We use jemalloc. Requests are allocated on one thread and freed on another, which takes a third
// of a put's CPU time with glibc's allocator. Builds with a sanitizer use the sanitizer's
// allocator.
#pragma once

#include <cstddef>

namespace quorate {

// Starts the allocator's thread, which returns unused memory also while the process is idle.
void start_heap_thread();

struct HeapUse {
  std::size_t used_bytes = 0;      // by objects
  std::size_t obtained_bytes = 0;  // from the system, used or kept for later
};
// Thread: any thread.
[[nodiscard]] HeapUse heap_use();

// The memory that the kernel cannot reclaim without swap: RssAnon. Without /proc, the heap in use.
[[nodiscard]] std::size_t resident_anonymous_bytes();

// Returns free memory to the system now, without the allocator's delay.
void release_free_heap();

// The allocator keeps free memory for a second. While `is_short`, it keeps none, which is slower.
// Thread: main.
void set_memory_short(bool is_short);

// Releases the pages of code and constants, many of which were needed only at start-up. Pages that
// are still needed come back from the page cache. Does nothing if /proc is missing.
void release_start_pages();

}  // namespace quorate
