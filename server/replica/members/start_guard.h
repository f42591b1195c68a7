// Keeps a starting member from forcing its history on the others. Raft trusts the longest log, and
// cannot see that two logs belong to different histories. So the member asks for the positions of
// the other voters until it serves, and does not stand for election in two cases:
//
// - It is an empty initial member, and another holds data. Example: member 1 was restored, and
//   members 2 and 3 start empty. They could elect one of themselves and serve an empty store.
//   So it gives no vote to an empty member either. A holder that falls silent still counts.
// - A majority serves without it. Example: members 1 and 2 were restored and serve, and member 3
//   starts with its old data. It has the longest log, and would replay it over the restored data.
//   A true member may be needed as the next leader, so this case ends soon after that majority.
//
// A restored member also gives no vote to a longer log while a majority has only the restored one.
// Otherwise member 3 of the last example would win the first election if it started early enough.
//
// If the positions show that all voters are starting, no leader can be left. The member then takes
// part in a failover at once (server/raft/failover.h), which deposes nobody if that is wrong.
#pragma once

#include <map>
#include <set>

#include "server/replica/core/core.h"

namespace quorate::replica {

// Thread: main.
class StartGuard {
 public:
  // The arguments must outlive this guard.
  StartGuard(const Core& core, PeerPort& peers) : core_{core}, peers_{peers} {}

  void tick();
  [[nodiscard]] bool must_wait() const;
  // True for a request for a vote that this member must not give.
  [[nodiscard]] bool ignores(const raft::Message& message) const;

 private:
  void ask(MemberId voter);
  void found_data(MemberId holder);
  [[nodiscard]] bool awaits_copy() const;
  [[nodiscard]] bool does_majority_serve() const;

  Core core_;
  PeerPort& peers_;
  std::set<MemberId> asked_;     // the voters that have yet to respond
  std::set<MemberId> holders_;   // of data, by their last response
  std::set<MemberId> restored_;  // the voters with the same restored log, by their last response
  // A voter counts as serving until then. 0: it has only responded as a starting member.
  std::map<MemberId, std::uint64_t> serves_until_tick_;
};

}  // namespace quorate::replica
