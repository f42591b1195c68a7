// What the operator is told about the bucket. Pure.
#pragma once

#include "server/backup/bucket/upload_state.h"

namespace quorate::backup {

struct Restorable {
  Revision revision;
  // Since the oldest write that the bucket may lack. 0 only if it has every entry of the log.
  std::chrono::nanoseconds age;
};

// The newest state that the bucket restores, at the moment of the question. Nothing if there is
// none, if that is unknown, or if the restore needs the key of former recipients.
[[nodiscard]] std::optional<Restorable> restorable(const UploadState& state,
                                                   const Observation& seen);
// Empty if all is well.
[[nodiscard]] std::string error_of(const UploadState& state);

inline constexpr const char* kLacksRecipients =
    "the history in the bucket is encrypted, so this member uploads nothing without "
    "--backup-recipients. Restart it with that flag. To stop encrypting, give all members another "
    "prefix in --backup-url";
inline constexpr const char* kFollowsEncrypted =
    "the earlier backups in the prefix are encrypted, so this member uploads nothing without "
    "--backup-recipients. Restart all members with that flag. To stop encrypting, give all members "
    "another prefix in --backup-url";

}  // namespace quorate::backup
