#include "server/datadir/first_cluster.h"

#include <algorithm>

#include "proto/raft.pb.h"
#include "server/membership/ids.h"
#include "server/membership/member_json.h"

namespace quorate::datadir {

FirstCluster::FirstCluster(const membership::InitialCluster& cluster, std::string_view name,
                           std::string_view token) {
  std::vector<MemberId> ids;
  for (const auto& [each, urls] : cluster) {
    membership::Member member;
    member.id = membership::initial_member_id(urls, token);
    member.name = each;
    member.peer_urls = url_texts(urls);
    if (each == name) identity_.member = member.id;
    ids.push_back(member.id);
    members_.push_back(std::move(member));
  }
  identity_.cluster = membership::cluster_id(std::move(ids));
  std::sort(members_.begin(), members_.end(),
            [](const auto& a, const auto& b) { return a.id < b.id; });
}

raft::ConfState FirstCluster::conf() const {
  raft::ConfState conf;
  for (const auto& member : members_) conf.voters.push_back(member.id);
  return conf;
}

raft::Persist FirstCluster::log() const {
  raft::Persist log;
  for (const auto& member : members_) {
    raftpb::ConfChange change;
    change.set_id(0);
    change.set_type(raftpb::ConfChangeAddNode);
    change.set_node_id(member.id.value());
    change.set_context(membership::to_json(member));
    const Index index{log.entries.size() + 1};
    log.entries.push_back(
        {Term{1}, index, raft::EntryType::conf_change, SharedBytes{change.SerializeAsString()}});
  }
  log.hard_state = members_.empty() ? raft::HardState{joining_term_, MemberId{}, Index{}}
                                    : raft::HardState{Term{1}, MemberId{}, Index{members_.size()}};
  return log;
}

}  // namespace quorate::datadir
