// Questions that a start asks the table's file directly. They throw backend::SqliteError.
#pragma once

#include <filesystem>
#include <optional>

#include "common/id.h"

namespace quorate::datadir {

// The cluster that last used the table. Nothing if the table is new, restored or of an older
// version.
[[nodiscard]] std::optional<ClusterId> cluster_of_backend(const std::filesystem::path& backend);
// Does not throw. It does nothing while the disk is full or another program holds a lock: the next
// start tries again.
void note_cluster(const std::filesystem::path& backend, ClusterId cluster);

// True if clients of version 2 have stored keys, users or roles.
[[nodiscard]] bool has_v2_content(const std::filesystem::path& backend);

}  // namespace quorate::datadir
