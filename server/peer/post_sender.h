// Posts the messages that have no stream, or are so large that heartbeats would wait behind them.
//
// A few requests run at a time. With one message in each, as in etcd, a round trip of 200 ms allows
// 15 urgent messages a second, and a few clients need more. So the messages that had to wait go in
// one batch, if the member's latest response has offered that.
#pragma once

#include <list>
#include <memory>
#include <vector>

#include "server/peer/base/addresses.h"
#include "server/peer/base/peer_status.h"
#include "server/peer/base/send_queue.h"

namespace quorate::peer {

// The size at which a batch ends: about what one post passes in a second. On a slow link, a larger
// batch would time out, and its proposals would arrive after their callers have given up.
class BatchLimit {
 public:
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  void note_post(std::size_t delivered_bytes, std::chrono::duration<double> took);

 private:
  static constexpr std::size_t kBytesMin = 32 * 1024;
  static constexpr std::size_t kBytesMax = 512 * 1024;

  std::size_t bytes_ = kBytesMin;
};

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
  // Without batches, a longer queue would only delay each message.
  static constexpr std::size_t kUnbatchedQueueMax = 64;

  void pump();
  [[nodiscard]] bool may_post_other() const;
  void drop_proposals(SendQueue::Instant pushed_before);
  [[nodiscard]] std::vector<raft::Message> fill_batch(raft::Message first);
  void post(const std::vector<raft::Message>& batch);
  void append_ended(const Result<http::Response>& response, std::chrono::nanoseconds took);
  void responded(const std::shared_ptr<http::Client>& client,
                 const Result<http::Response>& response);

  const Context& context_;
  MemberId peer_;
  Addresses& addresses_;
  PeerStatus& status_;
  SendQueue queue_{{.messages = kUnbatchedQueueMax}};
  bool accepts_batches_ = false;
  BatchLimit batch_limit_;
  std::list<std::unique_ptr<http::Fetch>> posts_;
  std::size_t urgent_count_ = 0;  // of posts_
  std::size_t append_count_ = 0;  // of posts_
};

}  // namespace quorate::peer
