// For LD_PRELOAD: in every read-only map of a file, one page fails with SIGBUS. read(2) still
// works, as when the kernel has evicted a page that was read before, and the disk is away for a
// moment.
//
//   FAILING_TEXT      the first page with this text fails
//   FAILING_TRIGGER   a file. New maps fail only while it exists.
#define _GNU_SOURCE
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

void* mmap64(void* at, size_t size, int access, int flags, int descriptor, off64_t offset) {
  char* const map =
      (char*)syscall(SYS_mmap, at, size, (long)access, (long)flags, (long)descriptor, offset);
  struct stat file;
  if (map == MAP_FAILED || descriptor < 0 || access != PROT_READ || offset != 0) return map;
  if (stat(getenv("FAILING_TRIGGER"), &file) != 0 || fstat(descriptor, &file) != 0) return map;
  const char* const text = getenv("FAILING_TEXT");
  const char* const found =
      memmem(map, size < (size_t)file.st_size ? size : (size_t)file.st_size, text, strlen(text));
  if (found == NULL) return map;
  // A page behind the end of a file raises SIGBUS, as does a page that the disk cannot read.
  const long page = sysconf(_SC_PAGESIZE);
  const int empty = memfd_create("empty", MFD_CLOEXEC);
  syscall(SYS_mmap, map + (found - map) / page * page, page, (long)PROT_READ,
          (long)(MAP_SHARED | MAP_FIXED), (long)empty, 0L);
  close(empty);
  return map;
}
