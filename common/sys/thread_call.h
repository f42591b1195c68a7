// Finds the system call that another thread of this process is in.
#pragma once

#include <string>
#include <sys/types.h>

namespace quorate {

struct ThreadCall {
  std::string name;             // "fdatasync", or in words why there is none
  std::string file;             // of the call's descriptor; empty if it takes none
  std::string kernel_function;  // in which the thread sleeps; empty if that is unknown
};

// Reads only /proc, so it neither disturbs the thread nor waits for a disk. Thread: any thread.
[[nodiscard]] ThreadCall call_of_thread(pid_t thread);

}  // namespace quorate
