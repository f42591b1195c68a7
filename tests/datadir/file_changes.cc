#include "tests/datadir/file_changes.h"

#include <atomic>
#include <cerrno>
#include <csignal>
#include <dlfcn.h>
#include <mutex>
#include <sys/stat.h>
#include <sys/types.h>
#include <type_traits>
#include <unistd.h>
#include <utility>

namespace quorate::testing {
namespace {

std::atomic<std::uint64_t> left = 0;
std::atomic<bool> kills = true;
std::mutex mutex;
std::set<std::filesystem::path> synced;  // guarded by the mutex: the log has a thread of its own

// Returns the C library's function of this name, which one of the functions below replaces. If this
// is the chosen call, kills the process or returns a function that fails.
template <class Function>
Function* original(const char* name) {
  if (left == 0 || --left > 0) return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
  if (kills) ::raise(SIGKILL);
  return [](auto... arguments) -> std::invoke_result_t<Function*, decltype(arguments)...> {
    errno = EIO;
    return -1;
  };
}

void note_sync(int file) {
  std::error_code ignored;
  auto path = std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(file), ignored);
  const std::lock_guard lock{mutex};
  synced.insert(std::move(path));
}

}  // namespace

void kill_before_change(std::uint64_t nth) {
  kills = true;
  left = nth;
}

void fail_change(std::uint64_t nth) {
  kills = false;
  left = nth;
}

bool is_fault_ahead() {
  return left > 0;
}

std::set<std::filesystem::path> take_synced() {
  const std::lock_guard lock{mutex};
  return std::exchange(synced, {});
}

}  // namespace quorate::testing

// A definition in the program takes precedence over that of any library (ld.so(8)).
extern "C" {

using quorate::testing::original;

// A sanitizer calls mkdir for its log before instrumented code can run.
#if !defined(__SANITIZE_THREAD__) && !defined(__SANITIZE_ADDRESS__)
int mkdir(const char* path, mode_t mode) noexcept {
  return original<int(const char*, mode_t)>("mkdir")(path, mode);
}
int mkdirat(int dir, const char* path, mode_t mode) noexcept {
  return original<int(int, const char*, mode_t)>("mkdirat")(dir, path, mode);
}
#endif
ssize_t pwrite64(int file, const void* bytes, size_t size, off64_t offset) {
  return original<ssize_t(int, const void*, size_t, off64_t)>("pwrite64")(file, bytes, size,
                                                                          offset);
}
int ftruncate64(int file, off64_t size) noexcept {
  return original<int(int, off64_t)>("ftruncate64")(file, size);
}
int fsync(int file) {
  quorate::testing::note_sync(file);
  return original<int(int)>("fsync")(file);
}
int fdatasync(int file) {
  return original<int(int)>("fdatasync")(file);
}
int rename(const char* from, const char* to) noexcept {
  return original<int(const char*, const char*)>("rename")(from, to);
}
int renameat2(int from_dir, const char* from, int to_dir, const char* to,
              unsigned int flags) noexcept {
  return original<int(int, const char*, int, const char*, unsigned int)>("renameat2")(
      from_dir, from, to_dir, to, flags);
}
int unlink(const char* path) noexcept {
  return original<int(const char*)>("unlink")(path);
}
int unlinkat(int dir, const char* path, int flags) noexcept {
  return original<int(int, const char*, int)>("unlinkat")(dir, path, flags);
}
}
