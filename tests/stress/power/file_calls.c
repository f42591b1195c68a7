// For LD_PRELOAD: asks the test before each sync, rename and unlink. The test may cut the power
// instead of responding, or have a sync skipped. file_calls.py is the other end, and defines HOST
// and PORT.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// Sends "CALL PATH". Returns 0 if the test responds with "skip".
static int ask(const char* call, const char* path, const char* suffix) {
  const struct sockaddr_in test = {AF_INET, htons(PORT), {inet_addr(HOST)}, {0}};
  const int line = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  char text[PATH_MAX + 32];
  const int size = snprintf(text, sizeof text, "%s %s%s", call, path, suffix);
  if (sendto(line, text, size, 0, (const struct sockaddr*)&test, sizeof test) < 0) abort();
  while (recv(line, text, 1, 0) < 0) continue;  // a signal
  close(line);
  return text[0] != 's';
}

// The path of a directory ends with a slash.
static int ask_about(const char* call, int descriptor) {
  char link[32], path[PATH_MAX] = "";
  struct stat status;
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  if (readlink(link, path, sizeof path - 1) < 0 || fstat(descriptor, &status) != 0) return 1;
  return ask(call, path, S_ISDIR(status.st_mode) ? "/" : "");
}

// The server names its files relative to a descriptor of their directory.
static void ask_at(const char* call, int folder, const char* name) {
  char link[32], path[PATH_MAX] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", folder);
  const ssize_t size = name[0] == '/' ? -1 : readlink(link, path, sizeof path - 2);
  if (size > 0) path[size] = '/';
  ask(call, path, name);
}

int fsync(int descriptor) {
  return ask_about("sync", descriptor) ? syscall(SYS_fsync, descriptor) : 0;
}

int fdatasync(int descriptor) {
  return ask_about("sync", descriptor) ? syscall(SYS_fdatasync, descriptor) : 0;
}

int sync_file_range(int descriptor, off64_t offset, off64_t size, unsigned flags) {
  ask_about("writeback", descriptor);
  return syscall(SYS_sync_file_range, descriptor, offset, size, flags);
}

int renameat2(int from_folder, const char* from, int to_folder, const char* to, unsigned flags) {
  ask_at("rename", from_folder, from);
  return syscall(SYS_renameat2, from_folder, from, to_folder, to, flags);
}

int rename(const char* from, const char* to) {
  return renameat2(AT_FDCWD, from, AT_FDCWD, to, 0);
}

int unlinkat(int folder, const char* path, int flags) {
  ask_at("unlink", folder, path);
  return syscall(SYS_unlinkat, folder, path, flags);
}

int unlink(const char* path) {
  return unlinkat(AT_FDCWD, path, 0);
}
