#include "tests/unit/datadir/file_changes.h"

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdarg>
#include <cstring>
#include <dlfcn.h>
#include <fcntl.h>
#include <mutex>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/types.h>
#include <type_traits>
#include <unistd.h>
#include <utility>

#include <doctest/doctest.h>

namespace quorate::testing {
namespace {

std::atomic<std::uint64_t> left = 0;
std::atomic<bool> kills = true;
std::mutex mutex;
std::set<std::filesystem::path> synced;  // guarded by the mutex: the log has a thread of its own

thread_local std::uint64_t left_in_sweep = 0;
thread_local std::string_view last_in_sweep;
thread_local int transfers_left = 0;
thread_local bool reads_keep_failing = false;
constexpr int kTransfersMax = 8;

bool fails_in_sweep(std::string_view name) {
  if (left_in_sweep == 0) return reads_keep_failing && name == "pread64" && name == last_in_sweep;
  const bool is_repeated = std::exchange(last_in_sweep, name) == name;
  const bool is_transfer = name == "pread64" || name == "pwrite64";
  if (is_transfer && (is_repeated || --transfers_left < 0)) return false;
  return --left_in_sweep == 0;
}

enum class CallKind : std::uint8_t { change, other, skipped };

// Returns the C library's function of this name, which one of the functions below replaces. If this
// is the chosen call, kills the process or returns a function that fails.
template <class Function>
Function* original(const char* name, CallKind kind = CallKind::change) {
  const bool is_chosen = kind == CallKind::change && left > 0 && --left == 0;
  if (is_chosen && kills) ::raise(SIGKILL);
  if (!is_chosen && (kind == CallKind::skipped || !fails_in_sweep(name))) {
    return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
  }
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

bool FaultSweep::next() {
  if (nth_++ == 0 || !call_.empty()) return true;
  CHECK(nth_ > 4);  // or the calls were not intercepted
  return false;
}

Status FaultSweep::run(FunctionRef<Status()> work) {
  struct Disarm {
    ~Disarm() {
      left_in_sweep = 0;
      reads_keep_failing = false;
    }
  } const disarm;
  last_in_sweep = {};
  transfers_left = kTransfersMax;
  reads_keep_failing = reads_ == Reads::keep_failing;
  left_in_sweep = nth_;
  Status done = work();
  call_ = std::exchange(left_in_sweep, 0) == 0 ? last_in_sweep : "";
  if (done) return done;
  const std::string error = done.error().message;
  const auto says = [&](const char* words) { return error.find(words) != std::string::npos; };
  INFO("call ", nth_, ", ", std::string{call_}, ": ", error);
  CHECK_FALSE(call_.empty());
  // SQLite has its own words. If it cannot open a file for writing, it opens it read-only.
  const bool is_sqlites = says("I/O error") || says("unable to open") || says("readonly");
  CHECK((call_ == "fstatvfs64" ? says("space") || says("full")
                               : says("nput/output error") || is_sqlites));
  return done;
}

}  // namespace quorate::testing

// A definition in the program takes precedence over that of any library (ld.so(8)).
extern "C" {

using quorate::testing::CallKind;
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
int linkat(int from_dir, const char* from, int to_dir, const char* to, int flags) noexcept {
  return original<int(int, const char*, int, const char*, int)>("linkat")(from_dir, from, to_dir,
                                                                          to, flags);
}
int unlink(const char* path) noexcept {
  return original<int(const char*)>("unlink")(path);
}
int unlinkat(int dir, const char* path, int flags) noexcept {
  return original<int(int, const char*, int)>("unlinkat")(dir, path, flags);
}

int openat64(int dir, const char* path, int flags, ...) {
  std::va_list more;
  va_start(more, flags);
  const bool creates = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
  const mode_t mode = creates ? va_arg(more, mode_t) : 0;
  va_end(more);
  const bool is_side_file = std::strstr(path, "table.db-") != nullptr;
  const CallKind kind = is_side_file ? CallKind::skipped : CallKind::other;
  return original<int(int, const char*, int, mode_t)>("openat64", kind)(dir, path, flags, mode);
}

ssize_t pread64(int file, void* bytes, size_t size, off64_t offset) {
  return original<ssize_t(int, void*, size_t, off64_t)>("pread64", CallKind::other)(file, bytes,
                                                                                    size, offset);
}

// Under its own name, this would shadow `struct flock`.
int intercepted_flock(int file, int operation) __asm__("flock");
int intercepted_flock(int file, int operation) {
  return original<int(int, int)>("flock", CallKind::other)(file, operation);
}

int fstatvfs64(int file, struct statvfs64* disk) noexcept {
  const int result =
      original<int(int, struct statvfs64*)>("fstatvfs64", CallKind::other)(file, disk);
  if (result == 0 || errno != EIO) return result;
  *disk = {};
  disk->f_frsize = disk->f_blocks = 4096;
  return 0;
}
}
