#include "common/findings/redundancy.h"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/health.h"
#include "common/lag.h"
#include "common/text/shown.h"

namespace quorate::findings {
namespace {

bool is_fit(const MemberState& member) {
  return is_active(member) && !member.is_unfit && !member.is_corrupt && !member.has_read_errors &&
         !(member.lag > kLagEntriesMax);
}

bool may_be_active(const MemberState& member) {
  return is_active(member) || (!member.responds && member.is_connected == true && !member.is_unfit);
}

DiskState disk_of(const MemberState& member) {
  return member.is_disk_full || is_stalled(member) ? DiskState::blocked : DiskState::writable;
}

// A link to an inactive voter counts as broken in both directions.
VoterLink link_of(const MemberState& from, const MemberState& to) {
  return {.name = to.name,
          .responds = is_active(to) && can_dial(from, to) == true,
          .dials_me = is_active(to) && can_dial(to, from) == true,
          .is_fit = is_fit(to),
          .disk = disk_of(to)};
}

}  // namespace

bool is_missing(const MemberState& member) {
  return !member.responds && member.is_connected != true;
}

bool takes_part(const MemberState& member) {
  return member.responds && member.has_leader && !member.is_starting && member.serves != false;
}

bool is_active(const MemberState& member) {
  return takes_part(member) || member.is_vouched_for;
}

bool is_stalled(const MemberState& member) {
  return member.wal_wait_seconds >= kStallSeconds;
}

std::optional<bool> can_dial(const MemberState& from, const MemberState& to) {
  const auto found = from.dials.find(to.id);
  return found == from.dials.end() ? std::nullopt : std::optional{found->second};
}

// Any fit voter may become the leader, so each must pass the check of /readyz?include=peers.
bool can_lose_member(const Voters& voters) {
  bool has_fit_voter = false;
  for (const MemberState* voter : voters) {
    if (!is_fit(*voter)) continue;
    has_fit_voter = true;
    std::vector<VoterLink> others;
    for (const MemberState* other : voters) {
      if (other != voter) others.push_back(link_of(*voter, *other));
    }
    if (!quorate::can_lose_member(others, disk_of(*voter))) return false;
  }
  return has_fit_voter;
}

bool has_unknown_links(const MemberState& from, const Voters& voters) {
  if (voters.size() < 3) return false;  // a linearizable read has used the only link
  return may_be_active(from) && std::ranges::any_of(voters, [&](const MemberState* to) {
           return to != &from && may_be_active(*to) && !can_dial(from, *to).has_value();
         });
}

// A commit index would not do: a follower learns of a commit after the client.
Survivor survivor_of(const ClusterState& state) {
  if (!state.others.empty()) return {};  // it is unknown which cluster is meant
  // A member that the viewer cannot reach may still run, and have newer writes.
  if (!state.viewer.empty()) {
    return {.advice =
                " First run `quoratectl status` with all members in --endpoints, because another "
                "member may still run and have newer writes."};
  }
  const auto rank = [](const MemberState& member) {
    return std::tuple{member.responds, !member.is_corrupt, member.position, !member.is_learner};
  };
  std::vector<std::string> positions;
  std::vector<std::string> unknown;
  for (const MemberState& member : state.members) {
    if (!member.responds) continue;
    if (!member.position) {
      unknown.push_back(shown(member.name));
      continue;
    }
    positions.push_back(fmt::format("{} at term {}, index {}{}", shown(member.name),
                                    member.position->term, member.position->index,
                                    member.is_corrupt ? " (corrupt)" : ""));
  }
  if (positions.size() + unknown.size() > 1 && !unknown.empty()) {
    return {
        .advice = fmt::format(
            " The Raft log of {} is unknown. To choose, stop the survivors, and compare them with "
            "`quoratectl snapshot status DATA-DIR`.",
            fmt::join(unknown, " and "))};
  }
  const std::string& name = std::ranges::max_element(state.members, {}, rank)->name;
  std::string advice = fmt::format(" Of the members that respond, choose {}.", shown(name));
  if (!positions.empty())
    advice += fmt::format(" Last Raft entries: {}.", fmt::join(positions, "; "));
  return {name, advice};
}

}  // namespace quorate::findings
