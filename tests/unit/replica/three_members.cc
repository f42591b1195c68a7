#include "tests/unit/replica/three_members.h"

#include <utility>

#include "common/ensure.h"
#include "proto/raft_internal.pb.h"
#include "tests/unit/replica/founding.h"

namespace quorate::replica::testing {

using raft::MessageType;

HandMember::Options one_of_three() {
  HandMember::Options options = HandMember{}.options;
  options.voters = {1, 2, 3};
  options.config.request_timeout_ticks = 30;
  return options;
}

void respond(HandMember& member) {
  for (const auto& message : std::exchange(member.peers.sent, {})) {
    raft::Message reply{.to = MemberId{1}, .from = message.to, .term = message.term};
    switch (message.type) {
      case MessageType::pre_vote:
        reply.type = MessageType::pre_vote_response;
        break;
      case MessageType::vote:
        reply.type = MessageType::vote_response;
        break;
      case MessageType::append:
        reply.type = MessageType::append_response;
        reply.index = Index{message.index.value() + message.entries.size()};
        break;
      case MessageType::heartbeat:
        reply.type = MessageType::heartbeat_response;
        reply.context = message.context;
        break;
      default:
        continue;
    }
    member.replica->receive(reply);
  }
}

raft::Message from_leader(MessageType type, std::uint64_t leader, std::uint64_t term) {
  return {.type = type, .to = MemberId{1}, .from = MemberId{leader}, .term = Term{term}};
}

void follow(HandMember& member) {
  raft::Message append = from_leader(MessageType::append);
  append.entries = founding_log({MemberId{1}, MemberId{2}, MemberId{3}}).entries;
  append.entries.push_back({Term{2}, Index{4}});
  append.commit = Index{4};
  member.replica->receive(append);
  member.run();
  send_entries(member, take_forwarded(member));  // the member's publication
}

void send_entries(HandMember& member, const std::vector<SharedBytes>& commands) {
  raft::Message append = from_leader(MessageType::append);
  append.commit = append.index = member.replica->node().last_index();
  append.log_term = Term{2};
  for (const SharedBytes& data : commands) {
    append.commit = append.commit.next();
    append.entries.push_back({Term{2}, append.commit, raft::EntryType::normal, data});
  }
  member.replica->receive(append);
  member.run_without_backend();
}

std::vector<SharedBytes> take_forwarded(HandMember& member) {
  std::vector<SharedBytes> commands;
  for (const auto& message : std::exchange(member.peers.sent, {})) {
    if (message.type != MessageType::propose) continue;
    for (const auto& entry : message.entries) commands.push_back(entry.data);
  }
  return commands;
}

SharedBytes foreign_put(RequestId id, std::string_view key, std::string_view value) {
  etcdserverpb::InternalRaftRequest request;
  request.mutable_header()->set_id(id.value());
  request.mutable_put()->set_key(std::string{key});
  request.mutable_put()->set_value(std::string{value});
  return SharedBytes{request.SerializeAsString()};
}

void lead_and_respond(HandMember& member) {
  for (int i = 0; i < 100 && member.replica->raft_status().role != raft::Role::leader; ++i) {
    member.tick();
    member.run_without_backend();
    respond(member);
    member.run_without_backend();
  }
  ENSURE(member.replica->raft_status().role == raft::Role::leader);
  for (int i = 0; i < 10; ++i) {
    respond(member);
    member.run_without_backend();
  }
}

}  // namespace quorate::replica::testing
