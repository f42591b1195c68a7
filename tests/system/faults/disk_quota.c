// For LD_PRELOAD: a small file system acts as a user's disk quota on a large one. Writes fail with
// EDQUOT instead of ENOSPC, and the reported free space does not show the limit.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define NEXT(function) ((typeof(&function))dlsym(RTLD_NEXT, #function))

static ssize_t over_quota(ssize_t result) {
  if (result < 0 && errno == ENOSPC) errno = EDQUOT;
  return result;
}

ssize_t pwrite64(int file, const void* from, size_t size, off64_t offset) {
  return over_quota(NEXT(pwrite64)(file, from, size, offset));
}

ssize_t pwrite(int file, const void* from, size_t size, off_t offset) {
  return pwrite64(file, from, size, offset);
}

int fallocate64(int file, int mode, off64_t offset, off64_t size) {
  return (int)over_quota(NEXT(fallocate64)(file, mode, offset, size));
}

int posix_fallocate64(int file, off64_t offset, off64_t size) {
  return fallocate64(file, 0, offset, size) == 0 ? 0 : errno;
}

int fstatvfs64(int file, struct statvfs64* disk) {
  const int result = NEXT(fstatvfs64)(file, disk);
  if (result == 0) disk->f_blocks = disk->f_bfree = disk->f_bavail = 1 << 24;
  return result;
}
