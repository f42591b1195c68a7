#include "common/findings/backup_findings.h"

#include <algorithm>

#include <fmt/format.h>

#include "common/text/figures.h"
#include "common/text/shown.h"

namespace quorate::findings {
namespace {

constexpr std::int64_t kBackupGraceSeconds = 600;  // a backup takes a while

void check_bucket(const ClusterState& state, const MemberState& member, const Bucket& bucket,
                  std::vector<Finding>& findings) {
  constexpr std::int64_t kChangesLateSeconds = 60;
  const std::int64_t age = std::min(bucket.age_seconds.value_or(INT64_MAX), member.uptime_seconds);
  const std::int64_t late = !bucket.age_seconds ? kBackupGraceSeconds
                            : bucket.is_continuous
                                ? kChangesLateSeconds
                                : kBackupGraceSeconds + bucket.interval_seconds * 3 / 2;
  const bool does_another_encrypt = std::ranges::any_of(state.members, [](const auto& each) {
    return each.backup && each.backup->bucket && each.backup->bucket->is_encrypted;
  });
  if (bucket.has_dropped_encryption) {
    findings.push_back(
        {Health::warning, "backup",
         fmt::format("{} has no --backup-recipients, so it uploads nothing to {}, which holds "
                     "encrypted backups.",
                     shown(member.name), shown(bucket.url)),
         "Restart all members with that flag. To stop encrypting, give all members another prefix "
         "in --backup-url."});
  } else if (!bucket.is_encrypted && does_another_encrypt) {
    findings.push_back(
        {Health::warning, "backup",
         fmt::format("The members differ: {} has no --backup-recipients, so it adds nothing to "
                     "their encrypted backups.",
                     shown(member.name)),
         "Restart it with that flag. To stop encrypting, give all members another prefix in "
         "--backup-url."});
  } else if (!bucket.error.empty()) {
    findings.push_back({Health::warning, "backup",
                        fmt::format("The backups of {} to {} need attention: {}.",
                                    shown(member.name), shown(bucket.url), shown(bucket.error)),
                        "Remove the cause. The uploads then resume automatically."});
  } else if (age > late) {
    findings.push_back({Health::warning, "backup",
                        fmt::format("{} has had changes for {} that are not in {}.",
                                    shown(member.name), span_text(age), shown(bucket.url)),
                        "The object storage may be slow. Check the server logs of all members."});
  }
}

void check_backup(const ClusterState& state, const MemberState& member,
                  std::vector<Finding>& findings) {
  if (!member.backup) return;
  const Backup& backup = *member.backup;
  if (backup.bucket) check_bucket(state, member, *backup.bucket, findings);
  const std::string name = shown(member.name);
  // A member takes an overdue backup right after its start, so allow it some time.
  const std::int64_t age = backup.age_seconds.value_or(member.uptime_seconds);
  const bool is_late =
      backup.interval_seconds > 0 && member.uptime_seconds > kBackupGraceSeconds &&
      age - kBackupGraceSeconds > backup.interval_seconds + backup.interval_seconds / 2;
  if (!backup.error.empty()) {
    findings.push_back(
        {Health::warning, "backup",
         fmt::format("The backups of {} need attention: {}.", name, shown(backup.error)),
         "Check the disk, the space and the permissions of its --backup-dir. It retries "
         "automatically."});
  } else if (is_late) {
    findings.push_back({Health::warning, "backup",
                        fmt::format("{} has made no backup for {}, but should every {}.", name,
                                    span_text(age), span_text(backup.interval_seconds)),
                        "Check its server log. Meanwhile, run `quoratectl snapshot save FILE`."});
  }
}

}  // namespace

void add_backup_findings(const ClusterState& state, std::vector<Finding>& findings) {
  for (const MemberState& member : state.members) check_backup(state, member, findings);
}

}  // namespace quorate::findings
