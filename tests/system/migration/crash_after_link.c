// For LD_PRELOAD: ends the process as soon as it has created a symbolic link.
#include <sys/syscall.h>
#include <unistd.h>

int symlinkat(const char* target, int directory, const char* name) {
  syscall(SYS_symlinkat, target, directory, name);
  _exit(1);
}
