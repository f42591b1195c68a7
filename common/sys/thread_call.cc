#include "common/sys/thread_call.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sys/syscall.h>
#include <system_error>

namespace quorate {
namespace {

struct NamedCall {
  long number;
  const char* name;
  bool takes_descriptor;  // as its first argument
};

// The calls in which a thread may wait for a disk, or for another thread.
constexpr NamedCall kNamedCalls[] = {
    {SYS_clock_nanosleep, "clock_nanosleep", false},
    {SYS_close, "close", false},
    {SYS_fallocate, "fallocate", true},
    {SYS_fcntl, "fcntl", true},
    {SYS_fdatasync, "fdatasync", true},
    {SYS_fsync, "fsync", true},
    {SYS_ftruncate, "ftruncate", true},
    {SYS_futex, "futex", false},
    {SYS_madvise, "madvise", false},
    {SYS_mmap, "mmap", false},
    {SYS_munmap, "munmap", false},
    {SYS_newfstatat, "newfstatat", false},
    {SYS_openat, "openat", false},
    {SYS_pread64, "pread64", true},
    {SYS_pwrite64, "pwrite64", true},
    {SYS_pwritev, "pwritev", true},
    {SYS_read, "read", true},
    {SYS_renameat, "renameat", false},
    {SYS_sync_file_range, "sync_file_range", true},
    {SYS_unlinkat, "unlinkat", false},
    {SYS_write, "write", true},
};

}  // namespace

// The file `syscall` holds "running", or -1 if the thread waits outside a system call, or the
// call's number and its arguments in hexadecimal (proc(5)). `wchan` holds 0 if it has no name.
ThreadCall call_of_thread(pid_t thread) {
  const std::string task = "/proc/self/task/" + std::to_string(thread);
  ThreadCall call;
  std::ifstream{task + "/wchan"} >> call.kernel_function;
  if (call.kernel_function == "0") call.kernel_function.clear();
  std::ifstream in{task + "/syscall"};
  long number = 0;
  unsigned long first_argument = 0;
  if (in.peek() == 'r') {
    call.name = "none: it runs, or waits for a CPU";
  } else if (!(in >> number >> std::hex >> first_argument)) {
    call.name = "unknown";
  } else if (number < 0) {
    call.name = "none: it waits, as for a page from a disk";
  } else {
    const auto* const named = std::ranges::find(kNamedCalls, number, &NamedCall::number);
    const bool is_named = named != std::end(kNamedCalls);
    call.name = is_named ? named->name : "system call " + std::to_string(number);
    if (!is_named || !named->takes_descriptor) return call;
    std::error_code ignored;
    call.file =
        std::filesystem::read_symlink(task + "/fd/" + std::to_string(first_argument), ignored);
  }
  return call;
}

}  // namespace quorate
