// Forwards to the leader the client requests that only it can serve: only the leader measures the
// time of leases, and only it knows a learner's progress.
#pragma once

#include "server/peer/clients/questions.h"

namespace quorate::peer {

// Thread: that of its peer. An error means that the member does not respond, is not the leader, or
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
