// For LD_PRELOAD: ends the process just before it renames a file to the name in CRASH_BEFORE.
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

int renameat2(int from_directory, const char* from, int to_directory, const char* to,
              unsigned flags) {
  if (strcmp(to, getenv("CRASH_BEFORE")) == 0) _exit(9);
  return syscall(SYS_renameat2, from_directory, from, to_directory, to, flags);
}
