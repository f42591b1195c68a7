// Remembers that a server has denied one of the command's transactions. Commands such as undo go on
// with their other keys, and fail at the end with an error of their own.
#pragma once

#include <ostream>

namespace quorate::ctl::v3 {

// Not 0 after a denial. As in hint.h, this is a flag of the error stream, which all clients of a
// command share.
inline long& denied_write_of(std::ostream& err) {
  static const int kIndex = std::ios_base::xalloc();
  return err.iword(kIndex);
}

}  // namespace quorate::ctl::v3
