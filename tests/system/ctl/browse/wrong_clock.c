// For LD_PRELOAD: a wall clock that is wrong by OFFSET seconds. Compile it with -DOFFSET=N.
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec* now) {
  if (syscall(SYS_clock_gettime, clock, now) != 0) return -1;
  if (clock == CLOCK_REALTIME) now->tv_sec += OFFSET;
  return 0;
}
