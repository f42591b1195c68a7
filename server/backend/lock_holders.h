// Which other processes have a file locked, for messages to people.
#pragma once

#include <string>

namespace quorate::backend {

// "sqlite3 (process 4711)", several separated by commas; empty when there are none, or none that
// can be seen from here. Reads /proc/locks (proc(5)) and opens nothing else.
[[nodiscard]] std::string lock_holders(const std::string& path);

}  // namespace quorate::backend
