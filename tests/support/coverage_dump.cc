// Part of the server in a coverage build. gcov writes its counters in exit(), but tests kill their
// servers. So a second process shares the server's memory, and writes them once the server is gone.
#include <array>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

extern "C" void dump_counters() __asm__("__gcov_dump");  // does nothing after exit()

namespace {

std::array<int, 2> pipe_ends;
alignas(16) std::array<char, 1 << 18> stack;

// Shares the main thread's thread-local storage, so it makes only system calls until that ends.
int dump_at_end_of_file(void* /*unused*/) {
  ::setsid();
  ::dup2(pipe_ends[0], STDIN_FILENO);
  ::close_range(STDOUT_FILENO, ~0U, 0);
  char byte = 0;
  ::syscall(SYS_read, STDIN_FILENO, &byte, 1);
  ::alarm(60);  // a killed thread may hold the allocator's lock
  dump_counters();
  return 0;
}

[[gnu::constructor]] void start_dumper() {
  if (::pipe2(pipe_ends.data(), O_CLOEXEC) != 0) std::abort();
  if (::clone(&dump_at_end_of_file, stack.end(), CLONE_VM | SIGCHLD, nullptr) < 0) std::abort();
  ::fcntl(pipe_ends[1], F_DUPFD_CLOEXEC, STDERR_FILENO + 1);  // the standard files may be closed
  for (const int end : pipe_ends) ::close(end);
}

}  // namespace
