#include "ctl/migrate/findings.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "common/version.h"
#include "ctl/shell/text/table.h"
#include "server/config/no_effect_table.h"

namespace quorate::ctl::migrate {
namespace {

constexpr int kOldestMinor = 4;
// A member that lags by more is still catching up.
constexpr std::uint64_t kLagMax = 1000;

enum class Agreement : std::uint8_t { equal, unequal, unknown };

Agreement agreement_of(const Survey& survey) {
  Agreement found = Agreement::equal;
  for (const MemberFacts& one : survey.members) {
    for (const MemberFacts& other : survey.members) {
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
    case Kind::earlier_quorate:
      return "earlier quorate";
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
  // A learner refuses logins, so with authentication only its HTTP endpoints respond.
  if (!member.error.empty() && !(member.is_learner && member.kind != Kind::unknown)) {
    out.push_back(fmt::format(
        "{} gives no status: {}. Start it, or remove it with `quoratectl member remove {:x}`.",
        member.name, member.error, member.id));
  }
  if (!member.error.empty()) return;
  const int minor = minor_of(member.version);
  if (minor < kOldestMinor) {
    out.push_back(fmt::format("{} runs etcd {}. Upgrade it to 3.{} first.", member.name,
                              member.version, kOldestMinor));
  } else if (minor > minor_of(kApiVersion)) {
    out.push_back(
        fmt::format("{} runs etcd {}, and Quorate speaks {} at most. Downgrade the cluster first.",
                    member.name, member.version, minor_text(kApiVersion)));
  }
  if (member.lag > kLagMax) {
    out.push_back(fmt::format("{} is {} entries behind. Wait until it has caught up.", member.name,
                              member.lag));
  }
}

// "--snapshot-count=5" gives "snapshot-count". Empty for a word that is no flag.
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

}  // namespace

std::string status_text(const Survey& survey) {
  Table table{{"name", "id", "kind", "version", "role", "lag", "hash"}, {}};
  for (const MemberFacts& each : survey.members) {
    table.rows.push_back({each.name, fmt::format("{:x}", each.id), name_of(each.kind), each.version,
                          role_of(each), each.error.empty() ? std::to_string(each.lag) : "",
                          each.hash ? std::to_string(each.hash->value) : ""});
  }
  std::string text = draw(table);
  text += fmt::format("Cluster version: {}\n", is_decided(survey.cluster_version)
                                                   ? minor_text(survey.cluster_version)
                                                   : "not known");
  const Agreement agreement = agreement_of(survey);
  if (agreement == Agreement::unknown) return text + "Hashes: not all could be compared\n";
  return text + fmt::format("Hashes: {} at revision {}\n",
                            agreement == Agreement::equal ? "equal" : "UNEQUAL",
                            survey.hashed_revision);
}

std::vector<std::string> obstacles(const Survey& survey) {
  std::vector<std::string> out;
  for (const MemberFacts& member : survey.members) add_obstacles(member, out);
  if (std::ranges::none_of(survey.members, &MemberFacts::is_leader)) {
    out.emplace_back(
        "No member says that it leads. A majority must run for an election, and to remove a "
        "member; `quoratectl status` says who is missing.");
  }
  // etcd 3.4 and 3.5 check no permissions during an alarm, so they would apply what Quorate
  // refuses.
  for (const std::string& alarm : survey.alarms) {
    out.push_back(fmt::format(
        "The alarm {} is raised. Remove its cause, then run `quoratectl alarm disarm`.", alarm));
  }
  if (agreement_of(survey) == Agreement::unequal) {
    out.push_back(fmt::format(
        "The members have different histories at revision {}. Find the odd one with `quoratectl "
        "migrate status`, remove it, and add it again without its data.",
        survey.hashed_revision));
  }
  return out;
}

std::vector<std::string> notes(const Survey& survey) {
  std::vector<std::string> out;
  for (const MemberFacts& member : survey.members) {
    if (member.kind == Kind::etcd) add_flag_notes(member, out);
    if (member.kind != Kind::unknown || !member.error.empty()) continue;
    out.push_back(fmt::format("The kind of {} is unknown, because {} does not serve /metrics.",
                              member.name, member.endpoint));
  }
  const auto responds = [](const MemberFacts& each) { return each.error.empty(); };
  if (agreement_of(survey) == Agreement::unknown && std::ranges::all_of(survey.members, responds)) {
    out.emplace_back(
        "Not all hashes could be compared. That needs root, and no compaction meanwhile.");
  }
  if (!survey.downgrade_target.empty()) {
    out.push_back(
        fmt::format("A downgrade to {} is enabled.", minor_text(survey.downgrade_target)));
  }
  return out;
}

// The leader comes last, so that the move needs only one election.
const MemberFacts* next_to_move(const Survey& survey) {
  const MemberFacts* next = nullptr;
  for (const MemberFacts& each : survey.members) {
    if (each.kind != Kind::etcd && each.kind != Kind::earlier_quorate) continue;
    if (next == nullptr || next->is_leader) next = &each;
  }
  return next;
}

std::string next_step(const Survey& survey) {
  if (const MemberFacts* const next = next_to_move(survey)) {
    return fmt::format("Next: stop {} on {}, start {} there with the same flags, and check again.",
                       next->kind == Kind::etcd ? "etcd" : "the earlier quorate", next->name,
                       next->kind == Kind::etcd ? "quorate" : "this release");
  }
  if (std::ranges::count(survey.members, Kind::unknown, &MemberFacts::kind) > 0) {
    return "Next: start quorate on each member that still runs etcd, one after the other. Then run "
           "`quoratectl migrate finish`.";
  }
  if (minor_of(survey.cluster_version) >= minor_of(kApiVersion)) {
    return "All members run Quorate at its newest version. Nothing is left to do.";
  }
  return "All members run Quorate. Next: when you no longer need the way back, run `quoratectl "
         "migrate finish`.";
}

}  // namespace quorate::ctl::migrate
