// Downloads the objects of a server's --backup-url, several at once, and unpacks them.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <iosfwd>
#include <string>
#include <vector>

#include "common/pack/age_keys.h"
#include "ctl/offline/backup_prefix.h"
#include "server/backup/bucket/layout.h"

namespace quorate::ctl::offline {

// A day of changes is some twenty thousand small objects, so the time goes into round trips.
inline constexpr std::size_t kDownloadsAtOnce = 16;
inline constexpr std::chrono::milliseconds kCancelCheckInterval{100};

struct DownloadOptions {
  std::vector<pack::Identity> identities;
  std::filesystem::path scratch;  // an empty directory, for one snapshot at a time
  std::function<bool()> is_cancelled;
  std::ostream& err;  // shows the progress
};

struct ObjectDownload {
  backup::Stored object;
  std::filesystem::path file{};  // empty: the object is only checked
  std::string fault{};           // afterwards: why it is corrupt or missing
  bool is_missing = false;
};

// True if the object is corrupt or missing. Other objects may then still be readable.
[[nodiscard]] bool is_fault_of_object(const Error& error);

// Passes the compressed content of an object in the history's `folder` to `sink`.
Status read_decrypted(BackupPrefix& prefix, const std::string& folder, const backup::Stored& object,
                      const std::vector<pack::Identity>& identities, const pack::Sink& sink);

// A corrupt object is not a failure of this call.
Status download_objects(const BackupPrefix& prefix, const std::string& folder,
                        std::vector<ObjectDownload>& downloads, const DownloadOptions& options);

}  // namespace quorate::ctl::offline
