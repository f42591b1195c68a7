// The histories of other members: their checksums, and how far they have come.
#pragma once

#include "server/peer/clients/questions.h"
#include "server/peer/peer_status.h"

namespace quorate::peer {

// Thread: that of its peer.
class HashClient {
 public:
  HashClient(const Context& context, MemberId peer, Addresses& addresses, const PeerStatus& status)
      : context_{context}, peer_{peer}, status_{status}, questions_{context, addresses} {}

  // An error when the member cannot tell. Without an address to ask, nobody calls back.
  void ask(Revision at, replica::KvHashed done);
  void probe(replica::Probed done);

 private:
  const Context& context_;
  MemberId peer_;
  const PeerStatus& status_;
  Questions questions_;
};

}  // namespace quorate::peer
