// Copies of whole files.
#pragma once

#include <filesystem>

#include "common/result.h"

namespace quorate {

// Both follow a symbolic link at `from`, and fail if `to` exists.
// Only the owner can use the copy, and it is not durable.
Status copy_for_scratch(const std::filesystem::path& from, const std::filesystem::path& to);
// The copy has the original's mode. Its content is durable, but its name is not.
Status copy_synced(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace quorate
