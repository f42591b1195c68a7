// When root works on the files of a service that runs as another user, that user must own the
// results.
#pragma once

#include <filesystem>
#include <optional>
#include <sys/types.h>

#include "common/result.h"

namespace quorate::datadir {

struct FileOwner {
  uid_t user = 0;
  gid_t group = 0;
};

// The path itself if it exists, or else the nearest directory above it that does.
[[nodiscard]] std::filesystem::path nearest_existing(const std::filesystem::path& path);

// The owner of nearest_existing(path). Nothing unless this process is root and the owner is not.
// Nothing, too, for a directory that is shared like /tmp.
[[nodiscard]] std::optional<FileOwner> service_owner(const std::filesystem::path& path);

// Changes the owner of the path and of everything below it. Does not follow links.
Status give_to(const FileOwner& owner, const std::filesystem::path& path);

}  // namespace quorate::datadir
