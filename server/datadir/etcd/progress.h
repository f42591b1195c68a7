// What both directions of a move share: reports of their progress, and the check of free space.
#pragma once

#include <cstdint>
#include <filesystem>

#include "common/function_ref.h"
#include "common/result.h"

namespace quorate::datadir::etcd {

// Called periodically with the bytes done and the total. An error stops the work.
using Progress = FunctionRef<Status(std::uint64_t done, std::uint64_t whole)>;

// Fails unless the disk of `dir` has space for the bytes, besides the reserve that a server needs.
Status check_space(const std::filesystem::path& dir, std::uint64_t bytes);

}  // namespace quorate::datadir::etcd
