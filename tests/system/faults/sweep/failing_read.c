// For LD_PRELOAD: one read of one byte of a file fails, as when a network disk is away for a moment.
//
//   FAILING_FILE, FAILING_OFFSET   the byte
//   FAILING_TRIGGER                a file. The read fails only while it exists, and deletes it.
//   FAILING_MAP                    if set, the page also fails in a map of the file, with SIGBUS
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static off64_t failing_offset(void) {
  return atoll(getenv("FAILING_OFFSET"));
}

static int fails(int descriptor, off64_t offset, size_t size) {
  const off64_t byte = failing_offset();
  if (descriptor < 0 || byte < offset || byte >= offset + (off64_t)size) return 0;
  struct stat opened, named;
  return fstat(descriptor, &opened) == 0 && stat(getenv("FAILING_FILE"), &named) == 0 &&
         opened.st_dev == named.st_dev && opened.st_ino == named.st_ino &&
         unlink(getenv("FAILING_TRIGGER")) == 0;
}

ssize_t pread64(int descriptor, void* into, size_t size, off64_t offset) {
  if (fails(descriptor, offset, size)) return errno = EIO, -1;
  return ((typeof(&pread64))dlsym(RTLD_NEXT, "pread64"))(descriptor, into, size, offset);
}

ssize_t pread(int descriptor, void* into, size_t size, off_t offset) {
  return pread64(descriptor, into, size, offset);
}

// Allocators map memory before dlsym() can work.
static char* map_directly(void* at, size_t size, int access, int flags, int file, off64_t offset) {
  return (char*)syscall(SYS_mmap, at, size, (long)access, (long)flags, (long)file, offset);
}

// A page behind the end of a file raises SIGBUS, as does a page that the disk cannot read.
void* mmap64(void* at, size_t size, int access, int flags, int descriptor, off64_t offset) {
  char* const map = map_directly(at, size, access, flags, descriptor, offset);
  if (map == MAP_FAILED || descriptor < 0 || !getenv("FAILING_MAP")) return map;
  if (!fails(descriptor, offset, size)) return map;
  const long page = sysconf(_SC_PAGESIZE);
  map_directly(map + (failing_offset() - offset) / page * page, page, PROT_READ,
               MAP_SHARED | MAP_FIXED, memfd_create("empty", MFD_CLOEXEC), 0);
  return map;
}
