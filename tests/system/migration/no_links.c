// For LD_PRELOAD: refuses symbolic links, as FAT and many network file systems do.
#include <errno.h>

int symlinkat(const char* target, int directory, const char* name) {
  errno = EPERM;
  return -1;
}
