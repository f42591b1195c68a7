// Looks into the file that an export would replace.
#pragma once

#include <set>
#include <string>

#include "ctl/transfer/format.h"

namespace quorate::ctl::transfer {

// Reads only the beginning. Anything but a regular file counts as empty.
[[nodiscard]] OldFile inspect_old_file(const std::string& path);

struct OldSettings {
  std::set<std::string> names;  // of a huge file, only the first ones
  bool has_unreadable_lines = false;
};

// Requires: `path` is a regular file, and is_settings(format).
[[nodiscard]] OldSettings read_old_settings(const std::string& path, Format format);

}  // namespace quorate::ctl::transfer
