#include "tests/unit/replica/founding.h"

#include "proto/raft.pb.h"
#include "server/membership/member_json.h"

namespace quorate::replica::testing {

raft::Persist founding_log(const std::vector<MemberId>& initial_members) {
  raft::Persist log;
  for (const MemberId id : initial_members) {
    membership::Member member;
    member.id = id;
    member.peer_urls = {"http://peer-" + std::to_string(id.value()) + ":2380"};
    raftpb::ConfChange change;
    change.set_type(raftpb::ConfChangeAddNode);
    change.set_node_id(id.value());
    change.set_context(membership::to_json(member));
    log.entries.push_back({Term{1}, Index{log.entries.size() + 1}, raft::EntryType::conf_change,
                           SharedBytes{change.SerializeAsString()}});
  }
  log.hard_state = raft::HardState{Term{1}, {}, Index{initial_members.size()}};
  return log;
}

}  // namespace quorate::replica::testing
