#include "tests/sim/clients/wait_checker.h"

#include <algorithm>

#include "server/replica/propose/pin.h"
#include "tests/sim/failure.h"

namespace quorate::sim {

Term WaitChecker::ready_term(const replica::Replica& replica) {
  const raft::Node& node = replica.node();
  if (node.leader() == MemberId{} || node.transferring_to() != MemberId{}) return {};
  if (node.suspects_leader() || node.term_of(replica.applied()) != node.term()) return {};
  // With a low limit, the proposals may have to wait for the backend.
  const bool has_low_limit = replica.config().unflushed_bytes_max < std::size_t{1} << 20;
  return has_low_limit && !replica.proposer().may_propose() ? Term{} : node.term();
}

void WaitChecker::withdraws(RequestId id) {
  if (const auto found = writes_.find(id); found != writes_.end()) {
    found->second.is_withdrawn = true;
  }
}

bool WaitChecker::ends(RequestId id) {
  const auto write = writes_.extract(id);
  return !write.empty() && write.mapped().was_repeated;
}

void WaitChecker::sends(const raft::Message& message) {
  if (message.type != raft::MessageType::propose) return;
  const Term term = replica::pin_of(message).value_or(replica::Pin{}).term;
  for (const raft::Entry& entry : message.entries) proposes(entry, term);
}

void WaitChecker::appends(const std::vector<raft::Entry>& entries) {
  for (const raft::Entry& entry : entries) proposes(entry, entry.term);
}

void WaitChecker::proposes(const raft::Entry& entry, Term term) {
  if (entry.type != raft::EntryType::normal || entry.data.empty()) return;
  const RequestId id = replica::command_id(entry.data.view());
  const auto found = writes_.find(id);
  if (found == writes_.end()) {
    newest_id_ = id;
    newest_ = {.term = term, .is_unpinned = term == Term{}};
    return;
  }
  Write& write = found->second;
  // An unpinned proposal may come back to this member, which then passes it on or appends it.
  if (write.is_unpinned) return;
  claim(!write.is_withdrawn, "a write does not leave after its caller has gone");
  if (term != Term{}) {
    const bool is_repeated = write.term != Term{} && write.term != term;
    claim(!is_repeated || latest_[term] < id, "no write overtakes one that was lost");
    latest_[term] = std::max(latest_[term], id);
    write.was_repeated = write.was_repeated || is_repeated;
  }
  write.is_unpinned = term == Term{};
  write.term = term;
}

void WaitChecker::check(Term ready) const {
  for (const auto& [id, write] : writes_) {
    claim(write.term == Term{} || write.term >= ready, "no write waits for a replaced leader");
  }
}

}  // namespace quorate::sim
