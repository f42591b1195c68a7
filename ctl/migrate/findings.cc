#include "ctl/migrate/findings.h"

#include <algorithm>
#include <charconv>
#include <string_view>

#include <fmt/format.h>

#include "common/grpc/channel.h"
#include "common/lag.h"
#include "common/version.h"
#include "ctl/shell/text/table.h"
#include "server/config/no_effect_table.h"

namespace quorate::ctl::migrate {
namespace {

constexpr int kOldestMinor = 4;

enum class Agreement : std::uint8_t { equal, unequal, unknown };

Agreement agreement_of(const Probe& probe) {
  Agreement found = Agreement::equal;
  for (const MemberFacts& one : probe.members) {
    for (const MemberFacts& other : probe.members) {
      if (one.is_learner || other.is_learner) continue;
      if (!one.hash || !other.hash || one.hash->compacted != other.hash->compacted) {
        found = Agreement::unknown;
      } else if (one.hash->value != other.hash->value) {
        return Agreement::unequal;
      }
    }
  }
  return found;
}

const char* name_of(Kind kind) {
  switch (kind) {
    case Kind::etcd:
      return "etcd";
    case Kind::quorate:
      return "quorate";
    case Kind::unknown:
      break;
  }
  return "unknown";
}

const char* role_of(const MemberFacts& member) {
  if (member.is_learner) return "learner";
  if (!member.error.empty()) return "unreachable";
  return member.is_leader ? "leader" : "follower";
}

std::string minor_text(std::string_view version) {
  return fmt::format("3.{}", minor_of(version));
}

void add_obstacles(const MemberFacts& member, std::vector<std::string>& out) {
  if (!member.runs() && member.is_error_ours) {
    out.push_back(fmt::format(
        "{} returns no status at {}: {}. It may be healthy. Use options that fit this URL, or let "
        "the member advertise another.",
        member.name, member.endpoint, member.error));
  } else if (!member.runs() && member.kind != Kind::unknown) {
    out.push_back(
        fmt::format("{} is running, but returns no status: {}. Check its server log. Do not "
                    "migrate another member until it serves clients.",
                    member.name, member.error));
  } else if (!member.runs()) {
    out.push_back(fmt::format(
        "{} returns no status: {}. Start it, or remove it with `quoratectl member remove {:x}`.",
        member.name, member.error, member.id));
  }
  if (!member.error.empty()) return;
  const int minor = minor_of(member.version);
  if (minor < kOldestMinor) {
    out.push_back(fmt::format("{} runs etcd {}. Upgrade it to 3.{} first.", member.name,
                              member.version, kOldestMinor));
  } else if (minor > minor_of(kApiVersion)) {
    out.push_back(fmt::format(
        "{} runs etcd {}, and Quorate supports {} at most. Downgrade the cluster first.",
        member.name, member.version, minor_text(kApiVersion)));
  }
  if (member.lag > kLagEntriesMax) {
    out.push_back(fmt::format("{} is {} entries behind. Wait until it has caught up.", member.name,
                              member.lag));
  }
}

// "--snapshot-count=5" gives "snapshot-count". Empty for a word that is not a flag.
std::string flag_in(std::string_view word) {
  if (!word.starts_with('-')) return {};
  word.remove_prefix(word.starts_with("--") ? 2 : 1);
  return std::string{word.substr(0, word.find('='))};
}

// Empty if the flag has an effect. Many flags also have an older name with "experimental-".
std::string_view why_without_effect(std::string_view flag) {
  constexpr std::string_view kOld = "experimental-";
  for (const auto name : {flag, flag.substr(flag.starts_with(kOld) ? kOld.size() : 0)}) {
    for (const config::NoEffect& row : config::kNoEffect) {
      const std::string all = fmt::format(" {} ", row.settings);
      if (all.find(fmt::format(" {} ", name)) != std::string::npos) return row.reason;
    }
  }
  return {};
}

void add_flag_notes(const MemberFacts& member, std::vector<std::string>& out) {
  for (const std::string& word : member.command_line) {
    const std::string flag = flag_in(word);
    const std::string_view reason = flag.empty() ? "" : why_without_effect(flag);
    if (reason.empty()) continue;
    std::string note = fmt::format("--{} has no effect in Quorate. {}", flag, reason);
    if (std::ranges::count(out, note) == 0) out.push_back(std::move(note));
  }
}

bool may_lack_auto_compaction(const MemberFacts& member) {
  return member.kind == Kind::etcd &&
         std::ranges::none_of(member.command_line, [](const std::string& word) {
           return flag_in(word).starts_with("auto-compaction-");
         });
}

// With this flag, etcd 3.4 and 3.5 keep the keys of v2 among those of v3.
bool emulates_v2(const MemberFacts& member) {
  return member.kind == Kind::etcd &&
         std::ranges::any_of(member.command_line, [](const std::string& word) {
           return flag_in(word) == "experimental-enable-v2v3" && !word.ends_with('=');
         });
}

// Two members can talk if either connects to the other. So a member of Quorate that cannot dial, or
// cannot be dialled, works beside etcd. Two such members cannot talk, and the last move would stop
// the cluster.
void add_missing_connections(const Probe& probe, std::vector<std::string>& out) {
  for (const auto& [from, to] : probe.missing_connections) {
    out.push_back(
        fmt::format("{0} cannot connect to the peer URL of {1}, and two members with that fault "
                    "cannot communicate. The server logs of {0} and {1} say why. Check the URL, "
                    "the certificates and the cipher suites; between members, Quorate uses neither "
                    "HTTP_PROXY nor SetMemberLocalAddr.",
                    from, to));
  }
}

bool has_kind(const Probe& probe, Kind kind) {
  return std::ranges::count(probe.members, kind, &MemberFacts::kind) > 0;
}

// etcd closed these calls in 3.4.42, 3.5.28 and 3.6.9.
bool serves_more_without_login(const MemberFacts& member) {
  const int minor = minor_of(member.version);
  if (member.kind != Kind::etcd || minor < kOldestMinor || minor > 6) return false;
  const std::string_view text =
      std::string_view{member.version}.substr(member.version.find('.', 2) + 1);
  int patch = 0;
  std::from_chars(text.data(), text.data() + text.size(), patch);
  return patch < (minor == 4 ? 42 : minor == 5 ? 28 : 9);
}

// A client that Quorate refuses goes on to the next endpoint, and fails only when no etcd is left.
void add_client_notes(const Probe& probe, std::vector<std::string>& out) {
  if (probe.has_authentication && std::ranges::any_of(probe.members, serves_more_without_login)) {
    out.emplace_back(
        "Like newer releases of etcd, Quorate requires authentication for the member list, the "
        "status, alarms and leases, and root for a compaction. This etcd does not, so check that "
        "your clients authenticate first.");
  }
  const auto is_moved_with_tls = [](const MemberFacts& each) {
    return each.kind == Kind::quorate && grpc::wants_tls({each.endpoint}, false);
  };
  if (has_kind(probe, Kind::etcd) && std::ranges::any_of(probe.members, is_moved_with_tls)) {
    out.emplace_back(
        "A client whose TLS handshake fails with Quorate uses an etcd as long as one is left. Look "
        "for `rejected connection on client endpoint` in the server logs of the migrated members.");
  }
}

}  // namespace

std::string status_text(const Probe& probe) {
  Table table{{"name", "id", "kind", "version", "role", "lag", "hash"}, {}};
  for (const MemberFacts& each : probe.members) {
    table.rows.push_back({each.name, fmt::format("{:x}", each.id), name_of(each.kind), each.version,
                          role_of(each), each.error.empty() ? std::to_string(each.lag) : "",
                          each.hash ? std::to_string(each.hash->value) : ""});
  }
  std::string text = draw(table);
  text += fmt::format("Cluster version: {}\n", is_decided(probe.cluster_version)
                                                   ? minor_text(probe.cluster_version)
                                                   : "unknown");
  const Agreement agreement = agreement_of(probe);
  if (agreement == Agreement::unknown) return text + "Hashes: not all could be compared\n";
  return text + fmt::format("Hashes: {} at revision {}\n",
                            agreement == Agreement::equal ? "equal" : "UNEQUAL",
                            probe.hashed_revision);
}

std::vector<std::string> obstacles(const Probe& probe) {
  std::vector<std::string> out;
  for (const MemberFacts& member : probe.members) add_obstacles(member, out);
  if (has_kind(probe, Kind::etcd)) add_missing_connections(probe, out);
  if (std::ranges::any_of(probe.members, emulates_v2)) {
    out.emplace_back(
        "etcd runs with --experimental-enable-v2v3, which Quorate lacks: its v2 clients "
        "would not see their keys. Move these clients to v3, and start etcd without the "
        "flag.");
  }
  const auto may_lead = [](const MemberFacts& each) {
    return each.is_leader || each.is_error_ours;
  };
  if (std::ranges::none_of(probe.members, may_lead)) {
    out.emplace_back(
        "The cluster has no leader. An election and a member removal both need a quorum; "
        "`quoratectl status` says who is missing.");
  }
  // etcd 3.4 and 3.5 check no permissions during an alarm, so they would apply what Quorate
  // refuses.
  for (const std::string& alarm : probe.alarms) {
    out.push_back(fmt::format(
        "The alarm {} is raised. Remove its cause, then run `quoratectl alarm disarm`.", alarm));
  }
  if (agreement_of(probe) == Agreement::unequal) {
    out.push_back(fmt::format(
        "The members have different histories at revision {}. Find the divergent member with "
        "`quoratectl migrate status`, remove it, and add it again without its data.",
        probe.hashed_revision));
  }
  return out;
}

std::vector<std::string> notes(const Probe& probe) {
  std::vector<std::string> out;
  for (const MemberFacts& member : probe.members) {
    if (member.kind == Kind::etcd) add_flag_notes(member, out);
    if (member.kind != Kind::unknown || !member.error.empty()) continue;
    out.push_back(fmt::format("The kind of {} is unknown, because {} does not serve /metrics.",
                              member.name, member.endpoint));
  }
  if (!has_kind(probe, Kind::etcd)) add_missing_connections(probe, out);
  if (std::ranges::any_of(probe.members, may_lack_auto_compaction)) {
    out.emplace_back(
        "Without a compaction setting, Quorate drops old history before it fills the quota, the "
        "memory or the disk, once no etcd is left. To keep all history as etcd does, give all "
        "members --auto-compaction-mode=periodic and --auto-compaction-retention=0.");
  }
  add_client_notes(probe, out);
  const auto responds = [](const MemberFacts& each) { return each.error.empty(); };
  if (agreement_of(probe) == Agreement::unknown && std::ranges::all_of(probe.members, responds)) {
    out.emplace_back(
        "Not all hashes could be compared. That needs root, and no compaction meanwhile.");
  }
  if (!probe.downgrade_target.empty()) {
    out.push_back(fmt::format("A downgrade to {} is enabled.", minor_text(probe.downgrade_target)));
  }
  return out;
}

// The leader comes last, so that the move needs only one election.
const MemberFacts* next_to_move(const Probe& probe) {
  const MemberFacts* next = nullptr;
  for (const MemberFacts& each : probe.members) {
    if (each.kind != Kind::etcd) continue;
    if (next == nullptr || next->is_leader) next = &each;
  }
  return next;
}

std::string next_step(const Probe& probe) {
  if (const MemberFacts* const next = next_to_move(probe)) {
    return fmt::format(
        "Next: stop etcd on {}, start quorate there with the same flags, and check again.",
        next->name);
  }
  if (has_kind(probe, Kind::unknown)) {
    return "Next: start quorate on each member that still runs etcd, one after the other. Then run "
           "`quoratectl migrate finish`.";
  }
  if (minor_of(probe.cluster_version) >= minor_of(kApiVersion)) {
    return "All members run Quorate at its newest version. Nothing is left to do.";
  }
  return "All members run Quorate. Next: when you no longer need a rollback to etcd, run "
         "`quoratectl migrate finish`.";
}

}  // namespace quorate::ctl::migrate
