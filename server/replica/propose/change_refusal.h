// What a follower and its leader tell each other about the leader's check of a conf change
// (server/replica/members/change_gate.h).
//
// A refusal is a pinned proposal without entries, which every release can receive. Like the pin,
// these facts lie in fields of raftpb.Message that a proposal does not use otherwise.
#pragma once

#include <optional>

#include "server/membership/reconfiguration.h"
#include "server/replica/base/errors.h"
#include "server/replica/propose/pin.h"

namespace quorate::replica {

// The sender has --strict-reconfig-check=false. The flag of the member that a client asks decides.
inline void waive_check(raft::Message& pinned) {
  pinned.reject = true;
}

[[nodiscard]] inline bool waives_check(const raft::Message& proposal) {
  return is_pinned(proposal) && proposal.reject;
}

// The change was not appended, and never will be.
struct ChangeRefusal {
  RequestId id;
  Error error;  // one of the two errors of VoterCheck
};

[[nodiscard]] inline raft::Message refusal_message(MemberId from, MemberId to,
                                                   const ChangeRefusal& refusal) {
  raft::Message message{.type = raft::MessageType::propose, .to = to, .from = from};
  message.context = SharedBytes{kPinnedContext};
  message.index = Index{refusal.id.value()};
  message.reject = refusal.error == etcd_error::kUnhealthy();
  return message;
}

[[nodiscard]] inline std::optional<ChangeRefusal> refusal_in(const raft::Message& message) {
  if (!is_pinned(message) || !message.entries.empty()) return {};
  return ChangeRefusal{RequestId{message.index.value()},
                       message.reject ? etcd_error::kUnhealthy() : etcd_error::kNotEnoughStarted()};
}

}  // namespace quorate::replica
