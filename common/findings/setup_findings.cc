#include "common/findings/setup_findings.h"

#include <algorithm>
#include <map>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/dialed_url.h"
#include "common/text/shell_word.h"
#include "common/text/shown.h"
#include "common/text/version_number.h"

namespace quorate::findings {
namespace {

constexpr std::int64_t kDaySeconds = 24 * 60 * 60;
constexpr std::int64_t kBackupGraceSeconds = 600;  // a backup takes a while

std::string certificate_name(const std::string& purpose) {
  if (purpose == "client") return "--cert-file";
  if (purpose == "peer") return "--peer-cert-file";
  if (purpose == "client authority") return "client CA certificate";
  if (purpose == "peer authority") return "peer CA certificate";
  return shown(purpose) + " certificate";
}

void check_peer_port(const MemberState& member, std::vector<Finding>& findings) {
  std::vector<std::string> dialed = member.peer_urls;
  for (std::string& text : dialed) {
    const auto url = Url::parse(text);
    if (url && dialed_url(*url) != *url) text = dialed_url(*url).text();
  }
  if (dialed == member.peer_urls) return;
  findings.push_back({Health::healthy, "peer-port",
                      fmt::format("The peer port of {} is above 65535, so etcd cannot dial it.",
                                  shown(member.name)),
                      fmt::format("Run `quoratectl member update {:x} --peer-urls={}`.", member.id,
                                  shell_word(fmt::format("{}", fmt::join(dialed, ","))))});
}

void check_setup(const MemberState& member, std::vector<Finding>& findings) {
  const std::string name = shown(member.name);
  check_peer_port(member, findings);
  const auto version = parse_version_number<unsigned>(member.version);
  if (member.is_quorate && version && version->major == 0 && version->minor < 11) {
    findings.push_back(
        {Health::warning, "old-release",
         fmt::format("{} runs Quorate {}, a release before 0.11.", name, shown(member.version)),
         "Upgrade it. A rolling upgrade must pass through 0.11. Or stop all members, and start "
         "all with the new release."});
  }
  if (member.has_moved_data) {
    findings.push_back(
        {Health::warning, "data-directory",
         fmt::format("The data directory of {} was moved or mounted over.", name),
         "The server still writes to the old files, which its next start will not use. To keep "
         "these writes, undo the move or the mount before a restart. Check --wal-dir too."});
  }
  if (member.has_unused_password) {
    findings.push_back(
        {Health::warning, "root-password",
         fmt::format("ETCD_ROOT_PASSWORD of {} protects nothing: authentication is disabled.",
                     name),
         "The variable applies only to a new store. Run `quoratectl user add root` and `quoratectl "
         "auth enable`, or remove the variable."});
  }
  for (const std::string& setting : member.ignored_protection) {
    findings.push_back(
        {Health::warning, "ignored-protection",
         fmt::format("{} of {} asks for protection, but has no effect.", shown(setting), name),
         "Its server log names the remedy at each start. Apply that, or remove the setting."});
  }
}

// Only a remark, because the cluster works.
void check_join_cas(const ClusterState& state, std::vector<Finding>& findings) {
  std::vector<std::string> names;
  for (const MemberState& member : state.members) {
    if (member.overview.lacks_join_ca()) names.push_back(shown(member.name));
  }
  if (names.empty()) return;
  findings.push_back(
      {Health::healthy, "join-ca",
       fmt::format("{} could not join again after the loss of a disk: --join does not trust the CA "
                   "of the members' certificates.",
                   listed(names)),
       "Add --join-cacert with the CA of the members' --cert-file."});
}

// Only a remark: a firewall may guard the port, and turning on peer TLS passes through this state.
void check_open_peer_ports(const ClusterState& state, std::vector<Finding>& findings) {
  std::map<std::string, std::vector<std::string>> open;
  for (const MemberState& member : state.members) {
    for (const std::string& despite : member.peer_port_open_despite) {
      open[despite].push_back(shown(member.name));
    }
  }
  for (const auto& [despite, names] : open) {
    findings.push_back(
        {Health::healthy, "open-peer-port",
         fmt::format("The peer port of {} checks no certificate, despite {}.", listed(names),
                     shown(despite)),
         "In a cluster of several members, anybody who reaches that port can read and change all "
         "data. Use https peer URLs with --peer-trusted-ca-file, or a firewall."});
  }
}

void check_bucket(const ClusterState& state, const MemberState& member,
                  const quoratepb::BucketView& bucket, std::vector<Finding>& findings) {
  constexpr std::int64_t kChangesLateSeconds = 60;
  const std::int64_t age = std::min(bucket.restorable() ? bucket.age_seconds() : INT64_MAX,
                                    member.overview.uptime_seconds());
  const std::int64_t late = !bucket.restorable() ? kBackupGraceSeconds
                            : bucket.continuous()
                                ? kChangesLateSeconds
                                : kBackupGraceSeconds + bucket.interval_seconds() * 3 / 2;
  const bool does_another_encrypt = std::ranges::any_of(
      state.members, [](const auto& each) { return each.overview.backup().bucket().encrypted(); });
  if (bucket.encryption_dropped()) {
    findings.push_back(
        {Health::warning, "backup",
         fmt::format("{} has no --backup-recipients, so it uploads nothing to {}, which holds "
                     "encrypted backups.",
                     shown(member.name), shown(bucket.url())),
         "Restart all members with that flag. To stop encrypting, give all members another prefix "
         "in --backup-url."});
  } else if (!bucket.encrypted() && does_another_encrypt) {
    findings.push_back(
        {Health::warning, "backup",
         fmt::format("The members differ: {} has no --backup-recipients, so it adds nothing to "
                     "their encrypted backups.",
                     shown(member.name)),
         "Restart it with that flag. To stop encrypting, give all members another prefix in "
         "--backup-url."});
  } else if (!bucket.error().empty()) {
    findings.push_back({Health::warning, "backup",
                        fmt::format("The backups of {} to {} need attention: {}.",
                                    shown(member.name), shown(bucket.url()), shown(bucket.error())),
                        "Remove the cause. The uploads then resume automatically."});
  } else if (age > late) {
    findings.push_back({Health::warning, "backup",
                        fmt::format("{} has had changes for {} that are not in {}.",
                                    shown(member.name), span_text(age), shown(bucket.url())),
                        "The object storage may be slow. Check the server logs of all members."});
  }
}

void check_backup(const ClusterState& state, const MemberState& member,
                  std::vector<Finding>& findings) {
  const quoratepb::BackupView& backup = member.overview.backup();
  if (backup.has_bucket()) check_bucket(state, member, backup.bucket(), findings);
  const std::string name = shown(member.name);
  // A member takes an overdue backup right after its start, so allow it some time.
  const std::int64_t age = member.backup_age_seconds().value_or(member.overview.uptime_seconds());
  const bool is_late =
      backup.interval_seconds() > 0 && member.overview.uptime_seconds() > kBackupGraceSeconds &&
      age - kBackupGraceSeconds > backup.interval_seconds() + backup.interval_seconds() / 2;
  if (!backup.last_error().empty()) {
    findings.push_back(
        {Health::warning, "backup",
         fmt::format("The backups of {} need attention: {}.", name, shown(backup.last_error())),
         "Check the disk, the space and the permissions of its --backup-dir. It retries "
         "automatically."});
  } else if (is_late) {
    findings.push_back({Health::warning, "backup",
                        fmt::format("{} has made no backup for {}, but should every {}.", name,
                                    span_text(age), span_text(backup.interval_seconds())),
                        "Check its server log. Meanwhile, run `quoratectl snapshot save FILE`."});
  }
}

void check_audit(const MemberState& member, std::vector<Finding>& findings) {
  if (member.overview.audit_lines_lost() == 0) return;
  findings.push_back(
      {Health::warning, "audit",
       fmt::format("The audit log of {} has lost {} {}.", shown(member.name),
                   member.overview.audit_lines_lost(),
                   member.overview.audit_lines_lost() == 1 ? "line" : "lines"),
       "Check that the output of its --audit-log has space and keeps up. This warning clears half "
       "an hour after the last lost line."});
}

}  // namespace

void add_setup_findings(const ClusterState& state, std::vector<Finding>& findings) {
  for (const MemberState& member : state.members) check_setup(member, findings);
  check_join_cas(state, findings);
  check_open_peer_ports(state, findings);
  for (const MemberState& member : state.members) check_backup(state, member, findings);
  for (const MemberState& member : state.members) check_audit(member, findings);
}

// Members often share a certificate, which then makes one finding.
void add_certificate_findings(const ClusterState& state, std::int64_t days,
                              std::vector<Finding>& findings) {
  std::map<std::tuple<std::int64_t, std::string, std::string>, std::vector<std::string>> ending;
  for (const MemberState& member : state.members) {
    for (const auto& [purpose, subject, not_after] : member.certificates) {
      if (not_after > state.now && (not_after - state.now) / kDaySeconds >= days) continue;
      ending[{not_after, purpose, subject}].push_back(shown(member.name));
    }
  }
  for (const auto& [certificate, names] : ending) {
    const auto& [not_after, purpose, subject] = certificate;
    findings.push_back(
        {Health::warning, "certificate",
         fmt::format("The {} of {} ({}) {}.", certificate_name(purpose), listed(names),
                     shown(subject), ending_text(not_after - state.now)),
         "Renew it. New connections fail once it has expired."});
  }
}

}  // namespace quorate::findings
