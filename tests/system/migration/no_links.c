// For LD_PRELOAD: refuses links, as FAT and many network file systems do. With HAS_SYMBOLIC_LINKS,
// it refuses only hard links.
#include <errno.h>

int linkat(int from_directory, const char* from, int to_directory, const char* to, int flags) {
  errno = EPERM;
  return -1;
}

#ifndef HAS_SYMBOLIC_LINKS
int symlinkat(const char* target, int directory, const char* name) {
  errno = EPERM;
  return -1;
}
#endif
