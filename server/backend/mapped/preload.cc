#include "server/backend/mapped/preload.h"

#include <chrono>
#include <fcntl.h>
#include <pthread.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <utility>

#include "common/fs/descriptor.h"
#include "common/sys/resources.h"
#include "common/sys/thread_priority.h"
#include "server/backend/sqlite/short_read_ahead.h"

namespace quorate::backend {

std::jthread preload_file(int descriptor) {
  return std::jthread{[descriptor](const std::stop_token& stop) {
    constexpr std::chrono::milliseconds kSlowStep{1};
    ::pthread_setname_np(::pthread_self(), "preload");
    make_this_thread_background();
    struct ::stat status {};
    if (::fstat(descriptor, &status) != 0) return;
    if (std::cmp_greater(status.st_size, usable_resources().memory_bytes)) return;
    // This waits for the disk like a read, but copies nothing.
    const Descriptor nowhere = Descriptor::open("/dev/null", O_WRONLY);
    for (off_t at = 0; at < status.st_size && !stop.stop_requested();) {
      const auto begun = std::chrono::steady_clock::now();
      // Otherwise the kernel would read ahead, and keep the disk busy during the pause too.
      ::posix_fadvise(descriptor, at, kReadAheadBytes, POSIX_FADV_WILLNEED);
      if (::sendfile(nowhere.get(), descriptor, &at, kReadAheadBytes) <= 0) return;
      // Leave a slow disk to the WAL's syncs for half of the time.
      const auto took = std::chrono::steady_clock::now() - begun;
      if (took > kSlowStep) std::this_thread::sleep_for(took);
    }
  }};
}

}  // namespace quorate::backend
