// Looks into the file that an export would replace.
#pragma once

#include <string>

#include "ctl/transfer/format.h"

namespace quorate::ctl::transfer {

// Reads only the beginning. Anything but a regular file counts as empty.
[[nodiscard]] OldFile inspect_old_file(const std::string& path);

}  // namespace quorate::ctl::transfer
