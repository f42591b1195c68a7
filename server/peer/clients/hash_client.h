// Asks another member about its history: the hash, the position and the times.
#pragma once

#include "server/peer/base/peer_status.h"
#include "server/peer/clients/questions.h"

namespace quorate::peer {

// Thread: that of its peer.
class HashClient {
 public:
  HashClient(const Context& context, MemberId peer, Addresses& addresses, const PeerStatus& status)
      : context_{context}, peer_{peer}, status_{status}, questions_{context, addresses} {}

  // `done` gets an error if the member gives no usable hash. It is never called if the member has
  // no address.
  void ask(const replica::HashQuery& query, replica::KvHashed done);
  void probe(replica::Probed done);
  void ask_times(Revision from, replica::TimesTold done);

 private:
  const Context& context_;
  MemberId peer_;
  const PeerStatus& status_;
  Questions questions_;
};

}  // namespace quorate::peer
