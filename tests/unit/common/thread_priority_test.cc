#include "common/sys/thread_priority.h"

#include <sys/resource.h>
#include <thread>

#include <doctest/doctest.h>

using namespace quorate;

TEST_CASE("a background thread lowers only its own priority") {
  const int before = ::getpriority(PRIO_PROCESS, 0);
  int modest = 0;
  std::thread{[&] {
    make_this_thread_background();
    modest = ::getpriority(PRIO_PROCESS, 0);
  }}.join();
  CHECK(modest > before);
  CHECK(::getpriority(PRIO_PROCESS, 0) == before);
}

TEST_CASE("a prompt thread keeps its priority") {
  const int before = ::getpriority(PRIO_PROCESS, 0);
  int prompt = 0;
  std::thread{[&] {
    make_this_thread_interactive();
    prompt = ::getpriority(PRIO_PROCESS, 0);
  }}.join();
  CHECK(prompt == before);
}
