#include "common/sys/heap.h"

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <link.h>
#include <string>
#include <sys/mman.h>
#include <unistd.h>
#include <utility>
#include <vector>

#ifdef QUORATE_JEMALLOC
#include <jemalloc/jemalloc.h>

// jemalloc reads this before main. With one arena, memory that one thread allocates and another
// frees is reused. Memory that is unused for a second goes back to the system.
const char* malloc_conf = "narenas:1,dirty_decay_ms:1000,muzzy_decay_ms:0";

#ifdef QUORATE_JEMALLOC_RENAMES_ALIGNED_ALLOC
// conda-forge's jemalloc replaces free(), but not this function. Asio would get memory from the C
// library, and give it back to jemalloc.
extern "C" void* aligned_alloc(std::size_t alignment, std::size_t size) noexcept {
  return ::mallocx(size == 0 ? 1 : size, MALLOCX_ALIGN(alignment));
}
#endif
#else
#include <malloc.h>
#endif

namespace quorate {

#ifdef QUORATE_JEMALLOC
namespace {

std::size_t statistic(const char* name) {
  std::size_t value = 0;
  std::size_t size = sizeof value;
  return ::mallctl(name, &value, &size, nullptr, 0) == 0 ? value : 0;
}

}  // namespace

// malloc_conf could start the thread too. But in a static program, glibc gives so early a thread an
// executable stack, which systemd's MemoryDenyWriteExecute forbids.
void start_heap_thread() {
  const char* settings = ::secure_getenv("MALLOC_CONF");
  if (settings != nullptr && std::strstr(settings, "background_thread:") != nullptr) return;
  bool is_on = true;
  ::mallctl("background_thread", nullptr, nullptr, &is_on, sizeof is_on);
}

HeapUse heap_use() {
  std::uint64_t epoch = 1;  // writing the epoch refreshes the statistics
  std::size_t size = sizeof epoch;
  ::mallctl("epoch", &epoch, &size, &epoch, size);
  return {statistic("stats.allocated"), statistic("stats.mapped")};
}

void release_free_heap() {
  ::mallctl("thread.tcache.flush", nullptr, nullptr, nullptr, 0);
  const std::string purge = "arena." + std::to_string(MALLCTL_ARENAS_ALL) + ".purge";
  ::mallctl(purge.c_str(), nullptr, nullptr, nullptr, 0);
}

void set_memory_short(bool is_short) {
  static bool was_short = false;
  if (std::exchange(was_short, is_short) == is_short) return;
  ::ssize_t decay_ms = is_short ? 0 : 1000;
  ::mallctl("arena.0.dirty_decay_ms", nullptr, nullptr, &decay_ms, sizeof decay_ms);
}
#else
void start_heap_thread() {}

HeapUse heap_use() {
  const struct mallinfo2 heap = ::mallinfo2();
  return {heap.uordblks + heap.hblkhd, heap.arena + heap.hblkhd};
}

void release_free_heap() {
  ::malloc_trim(0);
}

void set_memory_short(bool is_short) {
  if (is_short) release_free_heap();
}
#endif

std::size_t resident_anonymous_bytes() {
  std::size_t size = 0;
  std::size_t resident = 0;
  std::size_t shared = 0;
  // gVisor reports no shared pages, so mapped files would count as heap.
  if (!(std::ifstream{"/proc/self/statm"} >> size >> resident >> shared) || shared == 0) {
    return heap_use().used_bytes;
  }
  return (resident - shared) * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

namespace {

using AddressRanges = std::vector<std::pair<std::uintptr_t, std::uintptr_t>>;

AddressRanges writable_segments() {
  AddressRanges found;
  ::dl_iterate_phdr(
      [](dl_phdr_info* object, std::size_t /*size*/, void* ranges) {
        for (int i = 0; i < object->dlpi_phnum; ++i) {
          const auto& segment = object->dlpi_phdr[i];
          if (segment.p_type != PT_LOAD || (segment.p_flags & PF_W) == 0) continue;
          const std::uintptr_t begin = object->dlpi_addr + segment.p_vaddr;
          static_cast<AddressRanges*>(ranges)->emplace_back(begin, begin + segment.p_memsz);
        }
        return 0;
      },
      &found);
  return found;
}

}  // namespace

// Drops only read-only file mappings without private pages, which cannot be read again from the
// file. The loader relocates parts of the writable segments and then makes them read-only. smaps
// does not count those pages as private while they are swapped out, nor under an emulator.
void release_start_pages() {
  const AddressRanges relocated = writable_segments();
  std::ifstream maps{"/proc/self/smaps"};
  std::uintptr_t begin = 0;
  std::uintptr_t end = 0;
  for (std::string line; std::getline(maps, line);) {
    char mode[5] = "";
    unsigned long inode = 0;
    unsigned long from = 0;
    unsigned long to = 0;
    if (std::sscanf(line.c_str(), "%lx-%lx %4s %*x %*s %lu", &from, &to, mode, &inode) == 4) {
      const bool is_read_only_file = inode != 0 && mode[1] == '-' && mode[3] == 'p';
      const auto overlaps = [&](const auto& range) {
        return range.first < to && from < range.second;
      };
      begin = is_read_only_file && std::ranges::none_of(relocated, overlaps) ? from : 0;
      end = to;
    } else if (begin != 0 && line.rfind("Anonymous:", 0) == 0 && line.find(" 0 kB") != line.npos) {
      ::madvise(reinterpret_cast<void*>(begin), end - begin, MADV_DONTNEED);
    }
  }
}

}  // namespace quorate
