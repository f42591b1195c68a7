#include "server/v3/services/inspect/condition.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "common/lag.h"
#include "proto/inspect.pb.h"
#include "server/v3/rpc/respond.h"

namespace quorate::v3 {
namespace {

// The last entry that `member` has, if this member knows it. A follower knows only what it has
// applied, and only a leader tells it what is committed.
std::optional<Index> position_of(const Services& services, MemberId member) {
  const replica::Replica& replica = services.replica;
  if (!services.has_leader()) return std::nullopt;
  if (member == replica.config().id) return replica.applied();
  for (const auto& peer : replica.node().progress()) {
    if (peer.id != member) continue;
    // A new leader begins with a match of 0, which says nothing until the member has responded.
    if (peer.match == Index{} && peer.state == raft::ProgressState::probe) return std::nullopt;
    return peer.match;
  }
  return std::nullopt;
}

// The larger figure counts. The leader sees the entries that a follower has not received, and the
// follower sees those that it has not applied.
void add_lag(std::uint64_t entries, quoratepb::MemberView& member) {
  member.set_lag_known(true);
  member.set_lag_entries(std::max(member.lag_entries(), entries));
  member.set_lagging(member.lag_entries() > kLagEntriesMax);
}

bool is_wal_stalled(const Services& services) {
  return services.inspection != nullptr && services.inspection->is_wal_stalled();
}

// Both ends report on a stream. If they differ, one has not noticed its loss yet.
void note_dial(quoratepb::MemberView& from, std::uint64_t to, bool works) {
  if (std::ranges::count(from.cannot_dial(), to) > 0) return;
  auto& dials = *from.mutable_dials();
  dials.erase(std::remove(dials.begin(), dials.end(), to), dials.end());
  works ? from.add_dials(to) : from.add_cannot_dial(to);
}

void add_streams(const Services& services, quoratepb::OverviewResponse& condition) {
  const auto* const self = services.replica.state().members().find(services.replica.config().id);
  if (services.inspection == nullptr || self == nullptr || self->is_learner) return;
  for (const VoterLink& voter : services.inspection->links_by_streams()) {
    for (quoratepb::MemberView& member : *condition.mutable_members()) {
      if (member.id() == self->id.value()) note_dial(member, voter.id.value(), voter.responds);
      if (member.id() == voter.id.value()) note_dial(member, self->id.value(), voter.dials_me);
    }
  }
}

void merge_condition(const quoratepb::OverviewResponse& other, quoratepb::OverviewResponse& own) {
  // A follower that is cut off believes that it has everything, so only the leader is believed.
  const bool is_of_leader = other.header().member_id() == own.leader();
  for (quoratepb::MemberView& member : *own.mutable_members()) {
    const auto told = std::ranges::find(other.members(), member.id(), &quoratepb::MemberView::id);
    if (told == other.members().end()) continue;
    if (told->damaged()) member.set_damaged(true);
    if (told->disk_full()) member.set_disk_full(true);
    if (told->read_errors()) member.set_read_errors(true);
    if (told->disk_stalled()) member.set_disk_stalled(true);
    if (told->data_moved()) member.set_data_moved(true);
    if (told->root_password_unused()) member.set_root_password_unused(true);
    if (told->reads_wait()) member.set_reads_wait(true);
    if (told->clients_shed() > 0) member.set_clients_shed(told->clients_shed());
    for (const std::uint64_t to : told->dials()) note_dial(member, to, true);
    for (const std::uint64_t to : told->cannot_dial()) note_dial(member, to, false);
    if (told->lag_known() && is_of_leader) add_lag(told->lag_entries(), member);
  }
}

}  // namespace

quoratepb::OverviewResponse condition_of(const Services& services) {
  const replica::Replica& replica = services.replica;
  const Index commit = replica.node().commit_index();
  quoratepb::OverviewResponse condition;
  fill_header(services.header(), *condition.mutable_header());
  condition.set_leader(replica.leader().value());
  for (const auto& member : replica.state().members().list()) {
    quoratepb::MemberView& out = *condition.add_members();
    out.set_id(member.id.value());
    if (member.id == replica.config().id) {
      out.set_damaged(services.is_corrupt);
      out.set_disk_full(services.replica.quota().is_disk_full());
      out.set_read_errors(services.maintenance.has_failed_read());
      out.set_disk_stalled(is_wal_stalled(services));
      out.set_reads_wait(services.budget.is_starved());
      if (services.inspection != nullptr) services.inspection->describe_self(out);
      // A starting member may not have enabled authentication yet.
      if (services.phase == Phase::starting) out.clear_root_password_unused();
    }
    if (const auto position = position_of(services, member.id)) {
      add_lag(commit.value() - std::min(commit, *position).value(), out);
    }
  }
  add_streams(services, condition);
  return condition;
}

std::vector<std::uint64_t> merge_poll(const Inspection::Poll& poll,
                                      quoratepb::OverviewResponse& own) {
  std::vector<std::uint64_t> reporters;
  for (const std::string& condition : poll.conditions) {
    quoratepb::OverviewResponse other;
    if (!other.ParseFromString(condition)) continue;
    if (other.header().cluster_id() != own.header().cluster_id()) continue;
    merge_condition(other, own);
    reporters.push_back(other.header().member_id());
  }
  for (quoratepb::MemberView& member : *own.mutable_members()) {
    const bool is_self = member.id() == own.header().member_id();
    if (is_self) {
      member.clear_dials();
      member.clear_cannot_dial();
    }
    for (const VoterLink& voter : poll.voters) {
      if (is_self) note_dial(member, voter.id.value(), voter.responds);
      if (member.id() == voter.id.value()) member.set_unfit(!voter.is_fit);
    }
  }
  return reporters;
}

DiskState disk_in(const std::string& condition) {
  const auto is_blocked = [](const quoratepb::MemberView& member) {
    return member.disk_full() || member.disk_stalled();
  };
  quoratepb::OverviewResponse told;
  return told.ParseFromString(condition) && std::ranges::any_of(told.members(), is_blocked)
             ? DiskState::blocked
             : DiskState::writable;
}

DiskState own_disk(const Services& services) {
  return services.replica.quota().is_disk_full() || is_wal_stalled(services) ? DiskState::blocked
                                                                             : DiskState::writable;
}

std::size_t unhealthy_voters(const Services& services) {
  const auto* const self = services.replica.state().members().find(services.replica.config().id);
  if (self == nullptr || self->is_learner) return 0;
  const bool is_healthy = services.is_fit() && own_disk(services) == DiskState::writable;
  std::size_t count = is_healthy ? 0 : 1;
  for (const VoterLink& voter : services.inspection->links_by_streams()) {
    if (!voter.is_healthy()) ++count;
  }
  return count;
}

}  // namespace quorate::v3
