// What clients ask of a follower, and only the leader knows or may do: it alone measures the time
// of leases, and knows how far a learner is.
#pragma once

#include "server/peer/clients/questions.h"

namespace quorate::peer {

// Thread: that of its peer. An error means that the member does not answer, does not lead, or
// refuses.
class LeaderClient {
 public:
  LeaderClient(const Context& context, Addresses& addresses) : questions_{context, addresses} {}

  void renew(LeaseId id, replica::LeaseRenewed done);
  void look_up(LeaseId id, replica::LeaseFound done);
  void promote(MemberId id, replica::MembersChanged done);

 private:
  Questions questions_;
};

}  // namespace quorate::peer
