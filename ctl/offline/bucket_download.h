// Downloads the objects of a server's --backup-url, several at once, and unpacks them.
#pragma once

#include <filesystem>
#include <functional>
#include <iosfwd>
#include <string>
#include <vector>

#include "common/pack/age_keys.h"
#include "ctl/offline/backup_prefix.h"
#include "server/backup/bucket/layout.h"

namespace quorate::ctl::offline {

struct ObjectDownload {
  std::string name;  // below the prefix
  backup::Stored object;
  std::filesystem::path file{};  // empty: the object is only checked
  std::string fault{};           // afterwards: why it is corrupt or missing
  bool is_missing = false;
};

// A corrupt object is not a failure of this call. `is_cancelled` may be empty.
Status download_objects(const BackupPrefix& prefix, std::vector<ObjectDownload>& downloads,
                        const std::vector<pack::Identity>& identities,
                        const std::function<bool()>& is_cancelled, std::ostream& err);

}  // namespace quorate::ctl::offline
