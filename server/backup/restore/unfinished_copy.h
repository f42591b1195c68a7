// The temporary names under which copy programs write the file NAME, until it is complete:
//
//   rsync    .NAME.XXXXXX
//   rclone   NAME.XXXXXXXX.partial or NAME.partial; a long NAME loses its end
//   aws      NAME.XXXXXXXX, with hexadecimal digits
#pragma once

#include <filesystem>
#include <string>

namespace quorate::backup {

// Returns NAME, or an empty string if this is no such name.
[[nodiscard]] std::string copy_target(const std::string& name);

// The warning about such a file that no restore needs.
[[nodiscard]] std::string harmless_leftover(const std::filesystem::path& path);
// The fault of such a file that shows that the newest state is missing.
[[nodiscard]] std::string unfinished_copy_of(const std::string& target);

}  // namespace quorate::backup
