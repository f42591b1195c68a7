// The former backends in member/kept-*/, which still take space. Only a start moves files there.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>

#include "server/datadir/layout.h"

namespace quorate {

// The bytes of each file, by its absolute path.
using KeptBackends = std::map<std::filesystem::path, std::int64_t>;

// Both block on the disk. etcd's own database, which a migration keeps, is not a backend.
[[nodiscard]] KeptBackends find_kept_backends(const datadir::Layout& place);
// Updates the sizes, and drops the files that are gone.
void measure(KeptBackends& backends);

}  // namespace quorate
