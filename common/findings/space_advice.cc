#include "common/findings/space_advice.h"

#include <algorithm>

#include <fmt/format.h>

#include "common/text/shown.h"

namespace quorate::findings {
namespace {

// Only etcd counts free pages against its quota. A member that does not respond may be etcd.
const char* defrag_advice(const ClusterState& state) {
  return std::ranges::all_of(state.members, &MemberState::is_quorate)
             ? ""
             : " etcd needs `quoratectl defrag --cluster` after a compaction.";
}

// A second compaction of the same revision fails.
std::string compaction_advice(const ClusterState& state) {
  if (state.revision && state.compact_revision == state.revision) return "";
  return fmt::format(" Then run `quoratectl compaction {} --physical`, which drops the history.",
                     state.revision.value_or(0));
}

// etcd counts its own file against the quota, whatever the other members compact. By default, a
// learner leaves the compactions to the voters.
bool compacts_by_size(const ClusterState& state) {
  return std::ranges::all_of(state.members, [](const MemberState& member) {
    return member.overview.compacts_by_size() || !member.is_firsthand() ||
           (member.is_learner && member.is_quorate);
  });
}

bool is_full_of_live_data(const ClusterState& state) {
  const auto is_full = [](const MemberState& each) { return each.overview.full_of_live_data(); };
  return compacts_by_size(state) && std::ranges::any_of(state.members, is_full);
}

const char* size_mode_advice(const ClusterState& state) {
  const auto is_etcd = [](const MemberState& member) {
    return member.responds && !member.is_quorate;
  };
  return compacts_by_size(state) || std::ranges::any_of(state.members, is_etcd)
             ? ""
             : " With --auto-compaction-mode=size on all members, history never fills the quota.";
}

constexpr const char* kLiveDataAdvice =
    "Live data takes over half of the quota. Find it with `quoratectl du` and delete some, or "
    "raise --quota-backend-bytes.";
constexpr const char* kAlarmEnd =
    "The alarm ends by itself once the live data has been below 80% of the quota for 20 seconds.";

// Gaps do no harm while there is space.
Finding repack_finding(const MemberState& member) {
  const bool is_near_quota =
      member.quota > 0 &&
      static_cast<double>(member.size) >= kQuotaShareMax * static_cast<double>(member.quota);
  const bool needs_space = member.is_disk_full || is_near_quota;
  return {needs_space ? Health::warning : Health::healthy, "repack",
          fmt::format("{} cannot repack its backend: {}.", shown(member.name),
                      shown(member.overview.repack_obstacle())),
          fmt::format("A repack would free {}. The member keeps trying; `quoratectl defrag` tries "
                      "at once.",
                      bytes_text(member.overview.file_gap_bytes()))};
}

Finding erasure_finding(const MemberState& member) {
  return {Health::warning, "erasure",
          fmt::format("The defrag of {} may have left compacted values on its disk: {}.",
                      shown(member.name), shown(member.overview.erasure_failure())),
          "Remove that cause, and run `quoratectl defrag` again."};
}

Finding history_finding(const MemberState& member) {
  return {Health::healthy, "history",
          fmt::format("The {} of {} limits the history, not the quota.",
                      shown(member.overview.history_limit()), shown(member.name)),
          "Compaction by size keeps as much history as fits."};
}

// The voter with the largest quota, if that is larger than the member's and has space for the data.
const MemberState* roomier_voter(const ClusterState& state, const MemberState& member) {
  const MemberState* best = &member;
  for (const MemberState& voter : state.members) {
    if (voter.is_learner || !voter.is_firsthand() || voter.has_raised_nospace) continue;
    // Quorate always reports its quota, so 0 means that it has none.
    if (voter.quota == 0 && voter.is_quorate) return &voter;
    if (voter.quota > best->quota && voter.charged() < voter.quota) best = &voter;
  }
  return best == &member ? nullptr : best;
}

std::string restart_advice(const MemberState& member, const MemberState& roomier) {
  return fmt::format("Restart {} with --quota-backend-bytes={}, as {} has.", shown(member.name),
                     roomier.quota == 0 ? std::int64_t{-1} : roomier.quota, shown(roomier.name));
}

void add_learner_quota(const ClusterState& state, const MemberState& member,
                       std::vector<Finding>& findings) {
  if (can_raise_nospace(member) || quota_share(member) < kQuotaShareMax) return;
  const MemberState* const roomier = roomier_voter(state, member);
  if (roomier == nullptr) return;
  findings.push_back({Health::warning, "space",
                      fmt::format("{} uses {:.0f}% of its quota. At 100% it refuses the writes of "
                                  "its own clients.",
                                  shown(member.name), 100 * quota_share(member)),
                      restart_advice(member, *roomier)});
}

}  // namespace

std::optional<Finding> small_quota_alarm(const ClusterState& state) {
  for (const MemberState& member : state.members) {
    if (!member.has_raised_nospace || member.quota == 0) continue;
    const MemberState* const roomier = roomier_voter(state, member);
    if (roomier == nullptr) continue;
    return Finding{Health::failing, "alarm",
                   fmt::format("{} has raised the alarm NOSPACE, because its quota of {} is "
                               "smaller than that of {}.",
                               shown(member.name), bytes_text(member.quota), shown(roomier->name)),
                   restart_advice(member, *roomier) + " Then run `quoratectl alarm disarm`."};
  }
  return std::nullopt;
}

// Compaction by size keeps a store writable that is far fuller, if the largest request still fits.
bool has_space_again(const MemberState& fullest) {
  constexpr std::int64_t kRequestBytesMax = 2 << 20;
  if (fullest.quota <= 0) return false;
  const std::int64_t free = fullest.quota - fullest.charged();
  return quota_share(fullest) < kQuotaShareMax ||
         (fullest.overview.compacts_by_size() &&
          free > std::max(fullest.quota / 20, kRequestBytesMax));
}

std::string full_store_advice(const ClusterState& state) {
  if (is_full_of_live_data(state)) {
    return fmt::format("{} {} `quoratectl alarm disarm` ends it at once.", kLiveDataAdvice,
                       kAlarmEnd);
  }
  // A compaction would only cost the history.
  if (compacts_by_size(state)) {
    return fmt::format("Find what takes the space with `quoratectl du` and delete it. {}",
                       kAlarmEnd);
  }
  return fmt::format(
      "Find what takes the space with `quoratectl du` and delete it, or raise "
      "--quota-backend-bytes. After a delete, run `quoratectl status` again for the "
      "newest revision.{}{} Finally run `quoratectl alarm disarm`.{}",
      compaction_advice(state), defrag_advice(state), size_mode_advice(state));
}

std::optional<std::string> nearly_full_advice(const ClusterState& state,
                                              const MemberState& fullest) {
  if (const MemberState* const roomier = roomier_voter(state, fullest)) {
    return restart_advice(fullest, *roomier);
  }
  if (is_full_of_live_data(state)) return kLiveDataAdvice;
  if (compacts_by_size(state)) {
    const auto has_more = [&](const MemberState& member) { return member.quota > fullest.quota; };
    if (std::ranges::none_of(state.members, has_more)) return std::nullopt;
    return "Give all members the same --quota-backend-bytes. The leader compacts by its own.";
  }
  if (!fullest.is_quorate && fullest.size_in_use < fullest.size / 2) {
    return "Most of its file is free. Run `quoratectl defrag --cluster`.";
  }
  return fmt::format(
      "See what takes the space with `quoratectl du`. Delete keys and compact the history, or "
      "raise --quota-backend-bytes.{}{}",
      defrag_advice(state), size_mode_advice(state));
}

std::string full_disk_advice(const MemberState& member) {
  std::string advice;
  for (const auto& kept : member.overview.kept_backends()) {
    advice += fmt::format("If you do not need the former backend {}, delete it to free {}. ",
                          shown(kept.path()), bytes_text(kept.bytes()));
  }
  return advice +
         "Enlarge the disk, or delete other files there. The server then resumes automatically. "
         "If `quoratectl du` shows much history, a compaction frees space too. If `df` shows free "
         "space, check the disk quota of the server's user.";
}

void add_space_findings(const ClusterState& state, std::vector<Finding>& findings) {
  const bool is_compacted = state.compact_revision > 0;  // no limit has cost any history before
  for (const MemberState& member : state.members) {
    add_learner_quota(state, member, findings);
    if (!member.overview.repack_obstacle().empty()) findings.push_back(repack_finding(member));
    if (!member.overview.erasure_failure().empty()) findings.push_back(erasure_finding(member));
    if (is_compacted && !member.overview.history_limit().empty() &&
        member.overview.history_limit() != "quota") {
      findings.push_back(history_finding(member));
    }
    for (const auto& kept : member.overview.kept_backends()) {
      findings.push_back({Health::healthy, "kept-backend",
                          fmt::format("{} keeps a former backend of {} at {}.", shown(member.name),
                                      bytes_text(kept.bytes()), shown(kept.path())),
                          "The member does not use that file. Delete it to free the space, or "
                          "restore it with `quoratectl snapshot restore --skip-hash-check`."});
    }
  }
}

}  // namespace quorate::findings
