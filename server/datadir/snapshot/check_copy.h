// Checks a copy of a backend that may have been made while its server wrote to it. Such a copy can
// mix pages of different moments. Backend failures throw SqliteError.
#pragma once

#include <filesystem>

#include "common/id.h"
#include "common/result.h"

namespace quorate::datadir {

// Runs SQLite's check of the file's structure.
void check_structure(const std::filesystem::path& backend);

// False if the applied index, the leases, the users or the like contradict the manifest
// (server/backend/tables/manifest.h).
[[nodiscard]] bool is_of_one_moment(const std::filesystem::path& backend);

// Afterwards nothing is compared with the manifest.
void accept_mixed_moments(const std::filesystem::path& backend);

// Returns the backend's revision. Fails if a revision since the last compaction has no row.
[[nodiscard]] Result<Revision> check_revisions(const std::filesystem::path& backend);

}  // namespace quorate::datadir
