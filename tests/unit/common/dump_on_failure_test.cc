#include "common/dump_on_failure.h"

#include <csignal>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

#include <doctest/doctest.h>

#include "common/stop_process.h"

namespace {

// True if a child process runs its dump after `fail` breaks an invariant.
bool is_dumped_after(void (*fail)()) {
  constexpr int kDumped = 42;
  const pid_t child = ::fork();
  if (child == 0) {
    quorate::set_last_speaker([](std::string_view) {});
    std::signal(SIGABRT, [](int) { ::_exit(0); });
    const quorate::DumpOnFailure dump{[] { ::_exit(kDumped); }};
    fail();
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  return WEXITSTATUS(status) == kDumped;
}

void break_invariant() {
  ENSURE(false);
}

}  // namespace

TEST_CASE("a broken invariant dumps the state of its own thread, and of no other") {
  CHECK(is_dumped_after(break_invariant));
  CHECK_FALSE(is_dumped_after([] { std::thread{break_invariant}.join(); }));
}
