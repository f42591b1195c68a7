#include "server/datadir/roster.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/text/hex.h"
#include "proto/raft.pb.h"
#include "server/membership/member_json.h"
#include "server/raft/configuration.h"
#include "server/replica/apply/command.h"
#include "server/replica/apply/conf_state_json.h"

namespace quorate::datadir {
namespace {

std::optional<raftpb::ConfChange> conf_change_in(const raft::Entry& entry) {
  if (entry.type != raft::EntryType::conf_change) return {};
  raftpb::ConfChange change;
  if (!change.ParseFromString(std::string{entry.data.view()})) return {};
  return change;
}

// False if the change is refused.
bool change_members(const raftpb::ConfChange& change, Roster& roster) {
  membership::Members& members = roster.members;
  const MemberId id{change.node_id()};
  if (change.type() == raftpb::ConfChangeRemoveNode) return members.remove(id).has_value();
  auto parsed = membership::parse_member(change.context());
  if (!parsed || parsed->member.id != id) return false;
  membership::Member& member = parsed->member;
  if (change.type() == raftpb::ConfChangeUpdateNode) {
    return members.update(id, std::move(member.peer_urls), member.is_learner).has_value();
  }
  if (parsed->is_promotion) return members.promote(id).has_value();
  member.is_learner = change.type() == raftpb::ConfChangeAddLearnerNode;
  const std::size_t learners_max =
      membership::learners_max_of(*parsed, roster.cluster_version, roster.learners_max);
  return members.add(std::move(member), learners_max).has_value();
}

Status take_into(Roster& roster, const replica::BucketChange& pair) {
  if (pair.bucket == replica::Bucket::members) {
    auto parsed = membership::parse_member(*pair.value);
    if (!parsed) return parsed.error();
    roster.members.restore(std::move(parsed->member));
  } else if (pair.bucket == replica::Bucket::members_removed) {
    if (const auto id = parse_hex(pair.key)) roster.members.restore_removed(MemberId{*id});
  } else if (pair.bucket == replica::Bucket::cluster && pair.key == "clusterVersion") {
    roster.cluster_version = *pair.value;
  } else if (pair.bucket == replica::Bucket::meta && pair.key == "confState") {
    auto conf = replica::parse_conf_state(*pair.value);
    if (!conf) return conf.error();
    roster.conf = raft::sorted(std::move(*conf));
  }
  return {};
}

}  // namespace

void Roster::apply(const raft::Entry& entry) {
  const auto change = conf_change_in(entry);
  if (!change) return;
  auto next = raft::changed(conf, replica::to_raft_change(*change));
  if (next && change_members(*change, *this)) conf = std::move(*next);
}

std::vector<MemberId> initial_members_in(const std::vector<raft::Entry>& entries) {
  std::vector<MemberId> initial_members;
  if (entries.empty() || entries.front().index != Index{1}) return initial_members;
  for (const raft::Entry& entry : entries) {
    const auto change = entry.term == Term{1} ? conf_change_in(entry) : std::nullopt;
    if (!change || change->type() != raftpb::ConfChangeAddNode) break;
    initial_members.emplace_back(change->node_id());
  }
  return initial_members;
}

Result<Roster> read_roster(const raft::Restored& raft,
                           const std::vector<replica::BucketChange>& buckets) {
  Roster roster;
  for (const auto& pair : buckets) {
    if (const Status taken = take_into(roster, pair); !taken) return taken.error();
  }
  if (raft.applied == Index{}) {
    if (roster.members.size() > 0) return Error{Code::data_loss, "its applied index is missing"};
    roster.conf = raft::sorted({.voters = initial_members_in(raft.entries)});
  }
  if (const Status sound = raft::check_conf(roster.conf); !sound) {
    return Error{Code::data_loss, "its stored configuration has " + sound.error().message};
  }
  const auto is_listed = [&](MemberId id) { return roster.members.find(id) != nullptr; };
  if (raft.applied != Index{} && std::ranges::none_of(roster.conf.voters, is_listed)) {
    return Error{Code::data_loss, "its member list has no voter"};
  }
  return roster;
}

Roster at_log_end(Roster roster, const raft::Restored& raft) {
  for (const raft::Entry& entry : raft.entries) {
    if (entry.index > raft.applied) roster.apply(entry);
  }
  return roster;
}

}  // namespace quorate::datadir
