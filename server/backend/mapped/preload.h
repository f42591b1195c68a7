// Reads a file into the kernel's page cache, so that the first reads after the machine's start need
// not each wait for the disk.
#pragma once

#include <thread>

namespace quorate::backend {

// Returns the thread that does it. A file that is larger than the process's memory is left alone.
// Requires: the descriptor stays open until the thread has ended.
[[nodiscard]] std::jthread preload_file(int descriptor);

}  // namespace quorate::backend
