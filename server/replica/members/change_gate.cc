#include "server/replica/members/change_gate.h"

#include <utility>

#include "common/ensure.h"
#include "proto/raft.pb.h"
#include "server/replica/core/consensus.h"
#include "server/replica/members/voter_check.h"
#include "server/replica/propose/change_refusal.h"
#include "server/replica/propose/member_update.h"

namespace quorate::replica {
namespace {

// Several thousand usual changes. Further ones are dropped, and time out.
constexpr std::size_t kWaitingChangeBytesMax = std::size_t{1} << 20;

// Requires: the proposer has made or decoded this change.
raftpb::ConfChange parsed_change(const SharedBytes& data) {
  raftpb::ConfChange change;
  const bool is_valid = decode_change({.type = raft::EntryType::conf_change, .data = data}, change);
  ENSURE(is_valid);
  return change;
}

}  // namespace

void ChangeGate::add(SharedBytes change, const ChangeOrigin& origin) {
  std::size_t bytes = 0;
  for (const Waiting& each : waiting_) bytes += sizeof each + each.change.size();
  if (bytes >= kWaitingChangeBytesMax) return;
  const RequestId id{parsed_change(change).id()};
  waiting_.push_back({std::move(change), id, origin, core_.consensus.node().term(),
                      core_.clock.now() + core_.config.request_timeout()});
}

void ChangeGate::end_turn() {
  if (waiting_.empty()) return;
  std::erase_if(waiting_, [this](const Waiting& each) { return is_abandoned(each); });
  while (!waiting_.empty() && has_applied_all_changes()) {
    Waiting& first = waiting_.front();
    if (first.check == RequestId{}) begin_check(first);
    if (!first.result) return;
    const Status result = *first.result;
    if (!result) {
      refuse(first, result.error());
    } else if (!append(first.change)) {
      return;  // Raft takes nothing now, for example during a leadership transfer
    }
    waiting_.pop_front();
  }
}

// The proposer of a change that is lost with its term finds that out: see sent_proposals.h.
bool ChangeGate::is_abandoned(const Waiting& waiting) const {
  const raft::Node& node = core_.consensus.node();
  if (node.role() != raft::Role::leader || node.term() != waiting.term) return true;
  if (waiting.origin.member == core_.config.id && !requests_.is_awaited(waiting.id)) return true;
  return waiting.deadline <= core_.clock.now();
}

// Any entry of an earlier term may be a change. Raft would replace a change that comes sooner with
// an empty entry.
bool ChangeGate::has_applied_all_changes() const {
  const raft::Node& node = core_.consensus.node();
  if (appended_term_ == node.term()) return node.applied_index() >= appended_index_;
  return node.term_of(node.applied_index()) == node.term();
}

// No other change is appended meanwhile, so the members stay as they are.
void ChangeGate::begin_check(Waiting& first) {
  first.check = core_.ids.next();
  if (first.origin.waives_check) {
    first.result = Status{};
    return;
  }
  // An etcd has permitted the change by its own rules, and cannot be told a refusal.
  const bool can_be_told = first.origin.is_pinned || first.origin.member == core_.config.id;
  using Needed = VoterCheck::Needed;
  const Needed needed = can_be_told ? Needed::all : Needed::majority_afterwards;
  check_.begin(parsed_change(first.change), needed,
               [this, check = first.check](const Status& result) {
                 if (!waiting_.empty() && waiting_.front().check == check)
                   waiting_.front().result = result;
               });
}

bool ChangeGate::append(const SharedBytes& change) {
  const raft::Node& node = core_.consensus.node();
  const Index index = node.last_index().next();
  const SharedBytes corrected = with_learner_flag(change, node.conf_state());
  if (!core_.consensus.propose({{raft::EntryType::conf_change, corrected}})) return false;
  appended_term_ = node.term();
  appended_index_ = index;
  return true;
}

void ChangeGate::refuse(const Waiting& waiting, const Error& error) {
  const MemberId proposer = waiting.origin.member;
  if (proposer == core_.config.id) return requests_.respond(waiting.id, error);
  if (!waiting.origin.is_pinned) return;  // etcd has no message for a refusal
  core_.consensus.send(refusal_message(core_.config.id, proposer, {waiting.id, error}));
}

}  // namespace quorate::replica
