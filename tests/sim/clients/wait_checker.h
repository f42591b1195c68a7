// Checks that no write waits at a member for a leader that has been replaced. It looks only at what
// the member sends and appends.
#pragma once

#include <map>
#include <vector>

#include "server/replica/replica.h"

namespace quorate::sim {

class WaitChecker {
 public:
  // The member's term, if it has applied an entry of that term and nothing keeps it from proposing.
  // Otherwise 0.
  [[nodiscard]] static Term ready_term(const replica::Replica& replica);

  // ---- The clients
  void begins(RequestId id) { writes_.emplace(id, id == newest_id_ ? newest_ : Write{}); }
  void withdraws(RequestId id);
  // True if the write was proposed in more than one term.
  [[nodiscard]] bool ends(RequestId id);

  // ---- The member
  void sends(const raft::Message& message);
  void appends(const std::vector<raft::Entry>& entries);  // as the leader
  // Call after a flush, with the ready_term() from before it.
  void check(Term ready) const;

 private:
  struct Write {
    Term term;  // in which it was last proposed; 0: not yet, or unpinned
    bool is_unpinned = false;
    bool was_repeated = false;
    bool is_withdrawn = false;
  };

  void proposes(const raft::Entry& entry, Term term);

  std::map<RequestId, Write> writes_;  // the open ones
  // The last proposal that was not an open write. A write may leave before it has begun here.
  RequestId newest_id_;
  Write newest_;
  std::map<Term, RequestId> latest_;  // the highest id of an open write that was proposed in a term
};

}  // namespace quorate::sim
