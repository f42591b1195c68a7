// For LD_PRELOAD: a wall clock that is wrong, and a disk that is slow or fails.
//
// BAD_HARDWARE names a file with the settings below. A change of the file counts at once.
// BAD_PLACE may name the beginning of some paths, which then are on a second disk.
// jemalloc reads the clock before dlsym() can work, so those early calls go to the kernel.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// The same order as SETTINGS in hardware.py.
struct Settings {
  int64_t clock_seconds, sync_milliseconds, syncs_fail, writes_fail, reads_fail;
  int64_t place_milliseconds, place_fails;  // for each write and sync on the second disk
};

static const struct Settings intact;
static const volatile struct Settings* settings = &intact;
static const char* place;
static typeof(&clock_gettime) real_clock;

__attribute__((constructor)) static void map_settings(void) {
  const int file = open(getenv("BAD_HARDWARE"), O_RDONLY);
  const void* const map = mmap(NULL, sizeof intact, PROT_READ, MAP_SHARED, file, 0);
  if (map == MAP_FAILED) abort();
  close(file);
  settings = map;
  place = getenv("BAD_PLACE");
  real_clock = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec* now) {
  if (real_clock ? real_clock(clock, now) : syscall(SYS_clock_gettime, clock, now)) return -1;
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) {
    now->tv_sec += settings->clock_seconds;
  }
  return 0;
}

int gettimeofday(struct timeval* now, void* zone) {
  struct timespec exact;
  clock_gettime(CLOCK_REALTIME, &exact);
  *now = (struct timeval){exact.tv_sec, exact.tv_nsec / 1000};
  return 0;
}

time_t time(time_t* into) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return into ? *into = now.tv_sec : now.tv_sec;
}

// The kernel compares the deadline with the true clock. A small deadline is a monotonic one.
int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                           const struct timespec* deadline) {
  struct timespec shifted = *deadline;
  const int is_wall = shifted.tv_sec > 1000000000;
  if (is_wall) shifted.tv_sec -= settings->clock_seconds;
  return pthread_cond_clockwait(condition, mutex, is_wall ? CLOCK_REALTIME : CLOCK_MONOTONIC,
                                &shifted);
}

// Waits for the second disk, if the file is on it. Returns true if that disk fails.
static int fails_in_place(int file) {
  if (!place || !(settings->place_milliseconds || settings->place_fails)) return 0;
  char link[32], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (readlink(link, path, sizeof path - 1) < 0 || strncmp(path, place, strlen(place))) return 0;
  for (int64_t waited = 0; waited < settings->place_milliseconds; waited += 20) usleep(20000);
  return settings->place_fails != 0;
}

static int sync_with(long call, int file) {
  if (fails_in_place(file)) return errno = ENOSPC, -1;
  for (int64_t waited = 0; waited < settings->sync_milliseconds; waited += 20) usleep(20000);
  if (settings->syncs_fail) return errno = EIO, -1;
  return syscall(call, file);
}

int fsync(int file) {
  return sync_with(SYS_fsync, file);
}

int fdatasync(int file) {
  return sync_with(SYS_fdatasync, file);
}

ssize_t pwrite64(int file, const void* bytes, size_t size, off64_t offset) {
  if (fails_in_place(file)) return errno = ENOSPC, -1;
  if (settings->writes_fail) return errno = EIO, -1;
  return syscall(SYS_pwrite64, file, bytes, size, offset);
}

ssize_t pread64(int file, void* into, size_t size, off64_t offset) {
  if (settings->reads_fail) return errno = EIO, -1;
  return syscall(SYS_pread64, file, into, size, offset);
}
