// This member's proposals that have left the queue, and whose callers still wait.
//
// A leader's own proposals and pinned ones (pin.h) can enter the log only in the term in which they
// were sent. Terms never descend along the log. So once this member has applied an entry of a later
// term, such a proposal has been applied here, or it never will be anywhere:
//
//   sent in term 4:   a b c
//   applied:          ... a(4) b(4) first entry(5)     c is lost, and may be proposed again
//
// This holds only if the member has seen each entry. A snapshot may hide the proposal.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <utility>
#include <vector>

#include "server/replica/propose/proposal_queue.h"

namespace quorate::replica {

// Thread: main.
class SentProposals {
 public:
  enum class Route : std::uint8_t {
    own_log,  // this member is the leader
    pinned,
    unpinned  // the leader is etcd, and may pass the proposals on
  };
  struct Batch {
    Term term;
    Route route = Route::own_log;
    std::uint64_t number = 0;
    std::vector<OwnProposal> proposals;  // by id
    std::uint64_t sent_tick = 0;
    std::uint32_t resends = 0;
    bool may_be_in_snapshot = false;
  };
  struct Settled {
    std::vector<OwnProposal> lost;  // or harmless to repeat
    std::vector<RequestId> unknown;
    std::vector<RequestId> withdrawn;  // and lost
  };
  // True until the proposal is applied here or has failed.
  using IsAwaited = std::function<bool(RequestId)>;

  SentProposals(IsAwaited is_awaited, std::uint32_t resend_ticks)
      : is_awaited_{std::move(is_awaited)}, resend_ticks_{resend_ticks} {}

  // Returns the number of the batch. Requires: terms ascend.
  std::uint64_t add(Term term, Route route, std::vector<OwnProposal> proposals, std::uint64_t tick);
  // The proposal will not be sent again.
  void withdraw(RequestId id);
  // Call when a snapshot replaces entries. Returns the proposals that are harmless to repeat.
  [[nodiscard]] std::vector<OwnProposal> snapshot_received(Term term);
  // Removes the proposals of the terms before that of the last applied entry or snapshot.
  [[nodiscard]] Settled settle(Term applied);
  // The pinned batches of this term that have waited so long that they may have been lost. They
  // hold only the proposals whose callers still wait. Call once per tick.
  [[nodiscard]] std::vector<Batch> resend(Term term, Deadline now);
  void clear() { batches_.clear(); }

  [[nodiscard]] bool has_any_before(Term term) const {
    return !batches_.empty() && batches_.front().term < term;
  }
  [[nodiscard]] std::uint64_t oldest_number() const {
    return batches_.empty() ? last_number_ : batches_.front().number;
  }

 private:
  void forget_oldest();
  void forget_all();

  IsAwaited is_awaited_;
  std::uint32_t resend_ticks_;
  std::deque<Batch> batches_;
  std::uint64_t last_number_ = 0;
  Term snapshot_term_;
};

}  // namespace quorate::replica
