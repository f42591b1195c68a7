// Shows a program as many CPUs as SHOWN_CPUS says, so that it chooses the defaults of such a
// machine. Its threads still run on the real CPUs.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int sched_getaffinity(pid_t process, size_t bytes, cpu_set_t* set) {
  (void)process;
  CPU_ZERO_S(bytes, set);
  for (int cpu = atoi(getenv("SHOWN_CPUS")); cpu-- > 0;) CPU_SET_S(cpu, bytes, set);
  return 0;
}

// Hides the CPU quota of a container, in cgroup v2 and v1.
FILE* fopen64(const char* path, const char* mode) {
  if (strstr(path, "/cpu.max") != NULL || strstr(path, "/cpu.cfs_quota_us") != NULL) {
    errno = ENOENT;
    return NULL;
  }
  FILE* (*real)(const char*, const char*) = dlsym(RTLD_NEXT, "fopen64");
  return real(path, mode);
}
