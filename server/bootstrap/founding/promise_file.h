// DIR/member/founding holds a machine's promise, in the JSON of its report (wire.h). The file
// exists from the promise until the member's first WAL entries are durable.
//
// All functions throw std::runtime_error with a message. Requires: the directory is locked.
#pragma once

#include <filesystem>
#include <optional>

#include "common/fs/disk.h"
#include "server/bootstrap/decision/report.h"

namespace quorate::bootstrap {

// The result has a promise.
[[nodiscard]] std::optional<Waiting> load_promise(Disk& disk,
                                                  const std::filesystem::path& member_dir);
// Replaces the file atomically and durably. Without a promise in `self`, deletes the file.
void save_promise(Disk& disk, const std::filesystem::path& member_dir, const Waiting& self);
// A member must call this before it votes. If only its WAL were deleted later, the promise would
// give it its old identity again.
void delete_promise(Disk& disk, const std::filesystem::path& member_dir);

}  // namespace quorate::bootstrap
