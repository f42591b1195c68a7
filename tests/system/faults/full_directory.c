// For LD_PRELOAD: a directory cannot be synced while the symbolic link FULL_DIRECTORY points to it.
//
// strace cannot end such a fault safely: a call fails with ENOSYS if strace detaches during it.
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

int fsync(int descriptor) {
  struct stat opened, named;
  if (fstat(descriptor, &opened) == 0 && stat(getenv("FULL_DIRECTORY"), &named) == 0 &&
      opened.st_dev == named.st_dev && opened.st_ino == named.st_ino) {
    return errno = ENOSPC, -1;
  }
  return syscall(SYS_fsync, descriptor);
}
