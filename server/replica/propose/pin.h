// A pinned proposal enters the log in the term in which it was sent, once, or never. Its sender can
// therefore find out that it was lost: see sent_proposals.h.
//
// Only the leader of that term takes it, and no member passes it on. A leader offers this in each
// append and heartbeat. A term has one leader, and that is one process, so the offer cannot become
// outdated. The published attributes of a member can: it may have been rolled back since.
//
// A message may also reach the process that follows the leader on its machine. If that is etcd, it
// would pass a proposal on to the next leader. So a pinned proposal has a message type of its own
// on the wire, which etcd ignores (server/peer/wire/message_codec.cc).
//
// The offer and the pin lie in fields of raftpb.Message that these messages do not use otherwise.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "server/raft/types.h"

namespace quorate::replica {

struct Pin {
  Term term;
  std::uint64_t process = 0;  // the sender's; it numbers its batches anew after each start
  std::uint64_t batch = 0;
  std::uint64_t oldest_batch = 0;  // nobody waits for the batches before this one
};

inline constexpr std::string_view kPinnedContext = "Pinned";

[[nodiscard]] inline bool is_pinned(const raft::Message& message) {
  return message.type == raft::MessageType::propose && message.context.view() == kPinnedContext;
}

inline void set_pin(raft::Message& proposal, const Pin& pin) {
  proposal.context = SharedBytes{kPinnedContext};
  proposal.log_term = pin.term;
  proposal.reject_hint = Index{pin.process};
  proposal.index = Index{pin.batch};
  proposal.commit = Index{pin.oldest_batch};
}

[[nodiscard]] inline std::optional<Pin> pin_of(const raft::Message& message) {
  if (!is_pinned(message)) return {};
  return Pin{message.log_term, message.reject_hint.value(), message.index.value(),
             message.commit.value()};
}

[[nodiscard]] inline bool can_offer_pins(const raft::Message& message) {
  return message.type == raft::MessageType::append || message.type == raft::MessageType::heartbeat;
}

// Leaves all other messages than appends and heartbeats unchanged.
inline void offer_pins(raft::Message& message) {
  if (can_offer_pins(message)) message.reject_hint = Index{1};
}

[[nodiscard]] inline bool offers_pins(const raft::Message& message) {
  return can_offer_pins(message) && message.reject_hint == Index{1};
}

}  // namespace quorate::replica
