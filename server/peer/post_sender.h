// Posts the messages that have no stream, or are so large that heartbeats would wait behind them.
// Each message is a request of its own, and a few requests run at a time.
#pragma once

#include <list>
#include <memory>

#include "server/peer/base/addresses.h"
#include "server/peer/base/peer_status.h"
#include "server/peer/base/send_queue.h"

namespace quorate::peer {

// Thread: that of its peer.
class PostSender {
 public:
  PostSender(const Context& context, MemberId peer, Addresses& addresses, PeerStatus& status)
      : context_{context}, peer_{peer}, addresses_{addresses}, status_{status} {}

  // A message that does not fit into the queue, or does not arrive, is reported as lost.
  void send(raft::Message message);

 private:
  // Of these concurrent posts, one is reserved for urgent messages and one for the others. So large
  // appends cannot starve heartbeats, and the heartbeats of many reads cannot starve an append.
  static constexpr std::size_t kPostsMax = 4;

  void pump();
  void drop_proposals(SendQueue::Instant pushed_before);
  void post(const raft::Message& message);
  void note_append(const Result<http::Response>& response, std::chrono::nanoseconds took);
  void responded(const std::shared_ptr<http::Client>& client,
                 const Result<http::Response>& response);

  const Context& context_;
  MemberId peer_;
  Addresses& addresses_;
  PeerStatus& status_;
  SendQueue queue_{{.messages = 64}};
  std::list<std::unique_ptr<http::Fetch>> posts_;
  std::size_t urgent_count_ = 0;  // of posts_
};

}  // namespace quorate::peer
