#include "common/findings/setup_findings.h"

#include <map>
#include <tuple>

#include <fmt/format.h>

#include "common/findings/member_advice.h"
#include "common/text/shown.h"
#include "common/text/version_number.h"

namespace quorate::findings {
namespace {

constexpr std::int64_t kDaySeconds = 24 * 60 * 60;

std::string certificate_name(const std::string& purpose) {
  if (purpose == "client") return "--cert-file";
  if (purpose == "peer") return "--peer-cert-file";
  if (purpose == "client authority") return "client CA certificate";
  if (purpose == "peer authority") return "peer CA certificate";
  return shown(purpose) + " certificate";
}

void check_setup(const MemberState& member, std::vector<Finding>& findings) {
  const std::string name = shown(member.name);
  if (const auto port = peer_port_finding(member)) findings.push_back(*port);
  const auto version = parse_version_number<unsigned>(member.version);
  if (member.is_quorate && version && version->major == 0 && version->minor < 9) {
    findings.push_back(
        {Health::warning, "old-release",
         fmt::format("{} runs Quorate {}, a release before 0.9.", name, shown(member.version)),
         "Upgrade it. A rolling upgrade must pass through 0.9. Or stop all members, and start all "
         "with the new release."});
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
    if (member.lacks_join_ca) names.push_back(shown(member.name));
  }
  if (names.empty()) return;
  findings.push_back(
      {Health::healthy, "join-ca",
       fmt::format("{} could not join again after the loss of a disk: --join does not trust the CA "
                   "of the members' certificates.",
                   listed(names)),
       "Add --join-cacert with the CA of the members' --cert-file."});
}

}  // namespace

void add_setup_findings(const ClusterState& state, std::vector<Finding>& findings) {
  for (const MemberState& member : state.members) check_setup(member, findings);
  check_join_cas(state, findings);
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
