// Creates directories as `mkdir -p` does, so that they survive a power cut.
#pragma once

#include <filesystem>

#include "common/result.h"

namespace quorate {

// Creates the directory and its missing parents. Succeeds if the directory exists.
Status make_with_parents(const std::filesystem::path& dir);

}  // namespace quorate
