#include "ctl/overview/status_text.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/printable.h"
#include "common/text/typed_time.h"

namespace quorate::ctl::overview {
namespace {

using findings::ClusterState, findings::MemberState;
using findings::Diagnosis, findings::Finding, findings::Health;

constexpr std::size_t kLabelColumns = 14;
constexpr std::size_t kNameColumnsMax = 22;
constexpr std::size_t kSpaceBarColumns = 20;

Ink ink_of(Health health) {
  if (health == Health::healthy) return Ink::green;
  return health == Health::warning ? Ink::yellow : Ink::red;
}

using MemberRow = std::array<std::string, 7>;

MemberRow row_of(const MemberState& member) {
  std::string endpoint = member.endpoint;
  if (const auto at = endpoint.find("://");
      endpoint.starts_with("http") && at != std::string::npos) {
    endpoint.erase(0, at + 3);
  }
  const std::string version = (member.is_quorate ? "" : "etcd ") + shown(member.version);
  return {
      cut(shown(member.name), kNameColumnsMax),   role_of(member),
      member.lag ? count_text(*member.lag) : "-", member.responds ? bytes_text(member.size) : "-",
      latency_text(member.fsync_seconds),         member.responds ? cut(version, 16) : "-",
      endpoint.empty() ? "-" : shown(endpoint)};
}

// Only a terminal gets the column FSYNC, because scripts count the columns in a pipe.
std::string members_table(const ClusterState& state, const Style& style) {
  std::vector<MemberRow> rows{{"MEMBER", "ROLE", "LAG", "SIZE", "FSYNC", "VERSION", "ENDPOINT"}};
  for (const MemberState& member : state.members) rows.push_back(row_of(member));
  std::array<std::size_t, 6> widths{};
  std::size_t used = 2;
  for (std::size_t x = 0; x < widths.size(); ++x) {
    for (const MemberRow& row : rows) widths[x] = std::max(widths[x], columns_of(row[x]));
    used += widths[x] + 2;
  }
  if (!style.is_terminal) used -= widths[4] + 2;
  std::string out;
  for (const MemberRow& row : rows) {
    const bool is_head = &row == &rows.front();
    const bool is_usual =
        is_head || row[1] == "follower" || row[1] == "learner" || row[1] == "read replica";
    const Ink ink = is_usual ? Ink::plain : row[1] == "leader" ? Ink::bold : Ink::red;
    const std::string fsync = style.is_terminal ? fmt::format("{:>{}}  ", row[4], widths[4]) : "";
    const std::string line = fmt::format(
        "  {}  {}  {:>{}}  {:>{}}  {}{}  {}", padded(row[0], widths[0]),
        style.paint(ink, padded(row[1], widths[1])), row[2], widths[2], row[3], widths[3], fsync,
        padded(row[5], widths[5]), cut(row[6], kColumns - std::min(used, kColumns)));
    out += style.paint(is_head ? Ink::dim : Ink::plain, line) + '\n';
  }
  return out;
}

std::string space_fact(const MemberState& member, const Style& style) {
  if (member.quota == 0) return bytes_text(member.charged());
  const double share = quota_share(member);
  return fmt::format("{}  {} of {} ({:.0f}%)", style.bar(share, 1, kSpaceBarColumns),
                     bytes_text(member.charged()), bytes_text(member.quota), 100 * share);
}

std::string contents_fact(const ClusterState& state) {
  std::vector<std::string> parts;
  if (state.keys) parts.push_back(counted(*state.keys, "key"));
  if (state.leases) parts.push_back(counted(*state.leases, "lease"));
  if (state.watchers) parts.push_back(counted(*state.watchers, "watcher"));
  return fmt::format("{}", fmt::join(parts, ", "));
}

// Revisions have no commas, because people paste them into commands.
std::string history_fact(const ClusterState& state) {
  if (!state.revision) return {};
  const std::string text = fmt::format("revision {}", *state.revision);
  if (!state.compact_revision) return text;
  if (*state.compact_revision == 0) return text + ", never compacted";
  return fmt::format("{}, compacted at {}", text, *state.compact_revision);
}

std::string undo_fact(const ClusterState& state) {
  if (!state.history_since) return {};
  return fmt::format("reaches back {}, to {}",
                     span_text(std::max<std::int64_t>(state.now - *state.history_since, 0)),
                     local_time(Clock::Wall{std::chrono::seconds{*state.history_since}}));
}

// Any member compacts for its own memory or disk, and then nobody reaches the quota.
std::string history_limit_fact(const ClusterState& state) {
  std::string limit;
  for (const MemberState& member : state.members) {
    if (member.overview.history_limit().empty()) continue;
    if (limit.empty() || limit == "quota") limit = member.overview.history_limit();
  }
  return limit.empty() ? "" : fmt::format("by size; the {} limits the history", shown(limit));
}

// One member may know of a loss before the others, so the worst view counts. A member that has
// just started, or has no leader, knows little.
std::string bucket_fact(const ClusterState& state) {
  constexpr std::int64_t kStartSeconds = 30;
  const quoratepb::BucketView* chosen = nullptr;
  std::pair<bool, std::int64_t> shown_rank;
  bool is_encrypted = true;  // by all members
  for (const MemberState& member : state.members) {
    if (!member.overview.backup().has_bucket()) continue;
    const quoratepb::BucketView& bucket = member.overview.backup().bucket();
    is_encrypted = is_encrypted && bucket.encrypted();
    const bool is_informed = member.has_leader && member.overview.uptime_seconds() >= kStartSeconds;
    const std::int64_t age = bucket.restorable() ? bucket.age_seconds() : INT64_MAX;
    const std::pair rank{is_informed, is_informed ? age : -age};
    if (chosen == nullptr || rank > shown_rank) {
      chosen = &bucket;
      shown_rank = rank;
    }
  }
  if (chosen == nullptr) return {};
  if (!chosen->restorable()) return "no known backup in " + shown(chosen->url());
  return fmt::format("{} old, revision {}, {}in {}", span_text(chosen->age_seconds()),
                     chosen->revision(), is_encrypted ? "encrypted " : "", shown(chosen->url()));
}

std::string backup_fact(const ClusterState& state) {
  const MemberState* newest = nullptr;
  bool is_told = false;
  bool is_planned = false;
  bool has_etcd = false;
  for (const MemberState& member : state.members) {
    has_etcd = has_etcd || (member.responds && !member.is_quorate);
    if (!member.overview.has_header()) continue;
    is_told = true;
    is_planned = is_planned || member.overview.backup().interval_seconds() > 0;
    if (!member.backup_age_seconds()) continue;
    if (newest == nullptr || member.backup_age_seconds() < newest->backup_age_seconds()) {
      newest = &member;
    }
  }
  if (!is_told) return has_etcd ? "unknown: etcd keeps no record of backups" : "";
  if (newest == nullptr && !is_planned && !bucket_fact(state).empty()) return {};
  if (newest == nullptr) return is_planned ? "none yet" : "none by the server (see --backup-dir)";
  const quoratepb::BackupView& backup = newest->overview.backup();
  return fmt::format("{} ago on {}: {}", span_text(*newest->backup_age_seconds()),
                     cut(shown(newest->name), kNameColumnsMax), bytes_text(backup.last_bytes())) +
         (backup.last_revision() > 0 ? fmt::format(", revision {}", backup.last_revision()) : "");
}

std::string archive_fact(const ClusterState& state) {
  std::optional<std::int64_t> newest;
  for (const MemberState& member : state.members) {
    const quoratepb::BackupView& backup = member.overview.backup();
    if (backup.continuous()) newest = std::max(newest.value_or(0), backup.archived_revision());
  }
  return newest ? fmt::format("up to revision {}", *newest) : "";
}

std::string certificates_fact(const ClusterState& state) {
  std::optional<std::int64_t> first;
  for (const MemberState& member : state.members) {
    for (const findings::Certificate& certificate : member.certificates) {
      first = std::min(first.value_or(certificate.not_after), certificate.not_after);
    }
  }
  return first ? "the first " + findings::ending_text(*first - state.now) : "";
}

// A machine that does not respond shows its certificate too, but not which server it runs.
bool is_etcd_with_tls(const MemberState& member) {
  return member.responds && !member.is_quorate && !member.certificates.empty();
}

std::string quorum_fact(const ClusterState& state, const Diagnosis& diagnosis) {
  const auto is_lost = [](const Finding& each) { return each.kind.ends_with("-quorum"); };
  if (!state.has_member_list || std::ranges::any_of(diagnosis.findings, is_lost)) return {};
  const auto voters = std::ranges::count(state.members, false, &MemberState::is_learner);
  if (!diagnosis.can_lose_member) {
    return counted(voters, "voter") + "; unknown whether one can be stopped";
  }
  return counted(voters, "voter") +
         (*diagnosis.can_lose_member ? "; any one can be stopped" : "; none to spare");
}

std::string facts_block(const ClusterState& state, const Diagnosis& diagnosis,
                        const MemberState& fullest, const Style& style) {
  std::string out;
  const auto add = [&](const char* label, const std::string& text) {
    if (text.empty()) return;
    out += "  " + style.paint(Ink::dim, padded(label, kLabelColumns)) + text + '\n';
  };
  const auto fitted = [](const std::string& text) {
    return cut(text, kColumns - 2 - kLabelColumns);
  };
  const std::string alarms = shown(fmt::format("{}", fmt::join(state.alarms, ", ")));
  add("Quorum", quorum_fact(state, diagnosis));
  add("Space", space_fact(fullest, style));
  add("Contents", fitted(contents_fact(state)));
  add("History", history_fact(state));
  if (style.is_terminal) add("Undo", undo_fact(state));
  if (style.is_terminal) add("Compaction", history_limit_fact(state));
  if (state.revision) add("Alarms", alarms.empty() ? "none" : style.paint(Ink::red, alarms));
  add("Backup", fitted(backup_fact(state)));
  add("Archive", archive_fact(state));
  add("Bucket", fitted(bucket_fact(state)));
  add("Certificates", certificates_fact(state));
  if (std::ranges::any_of(state.members, is_etcd_with_tls)) {
    add("", "etcd does not expose its peer certificates");
  }
  return out;
}

std::string finding_block(const Finding& finding, const Style& style) {
  const bool is_remark = finding.health == Health::healthy;
  std::string mark = is_remark ? "-" : style.paint(ink_of(finding.health), "!");
  std::string out;
  for (const std::string& line : wrapped(finding.problem, kColumns - 2)) {
    out += mark + ' ' + style.paint(is_remark ? Ink::plain : Ink::bold, line) + '\n';
    mark = " ";
  }
  for (const std::string& line : wrapped(finding.advice, kColumns - 2)) out += "  " + line + '\n';
  return out;
}

}  // namespace

std::string status_text(const ClusterState& state, const Diagnosis& diagnosis, const Style& style) {
  std::string out = style.paint(ink_of(diagnosis.health), diagnosis.headline) + '\n';
  if (const MemberState* fullest = fullest_of(state)) {
    out +=
        '\n' + members_table(state, style) + '\n' + facts_block(state, diagnosis, *fullest, style);
  }
  for (const Finding& finding : diagnosis.findings) out += '\n' + finding_block(finding, style);
  return out;
}

}  // namespace quorate::ctl::overview
