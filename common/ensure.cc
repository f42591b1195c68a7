#include "common/ensure.h"

#include <atomic>
#include <cstdlib>
#include <string>

#include "common/stop_process.h"

namespace quorate {
namespace {
std::atomic<DumpHook> dump_hook{nullptr};  // set at start-up, read before aborting
}

void set_ensure_dump_hook(DumpHook hook) {
  dump_hook = hook;
}

void ensure_failed(const char* condition, const char* file, int line) {
  report_fatal(std::string{file} + ':' + std::to_string(line) + ": broken invariant: " + condition);
  // The hook may itself fail an ENSURE: take it out first, so that it runs at most once.
  if (DumpHook hook = dump_hook.exchange(nullptr)) hook();
  std::abort();
}

}  // namespace quorate
