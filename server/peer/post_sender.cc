#include "server/peer/post_sender.h"

#include <utility>

#include "common/ensure.h"
#include "common/text/hex.h"
#include "server/peer/wire/message_codec.h"

namespace quorate::peer {
namespace {

constexpr std::size_t kSlowestBytesPerSecond = std::size_t{1} << 20;

std::chrono::nanoseconds timeout_for(std::size_t bytes) {
  return std::chrono::seconds{5 + bytes / kSlowestBytesPerSecond};
}

}  // namespace

void PostSender::send(raft::Message message) {
  if (!queue_.push(std::move(message), std::chrono::steady_clock::now()))
    context_.reports.lost(peer_);
  pump();
}

void PostSender::drop_proposals(SendQueue::Instant pushed_before) {
  if (queue_.drop_proposals(pushed_before)) context_.reports.lost(peer_);
}

void PostSender::pump() {
  drop_proposals(std::chrono::steady_clock::now() - context_.options.proposal_wait_max);
  while (posts_.size() < kPostsMax) {
    auto message = urgent_count_ + 1 < kPostsMax ? queue_.pop_urgent() : std::nullopt;
    if (!message && posts_.size() - urgent_count_ + 1 < kPostsMax) message = queue_.pop_other();
    if (!message) return;
    post(*message);
  }
}

void PostSender::post(const raft::Message& message) {
  ENSURE(posts_.size() < kPostsMax);
  const auto client = addresses_.pick();
  if (client == nullptr) return context_.reports.lost(peer_);
  http::Request request{
      .method = "POST", .target = "/raft", .headers = peer_headers_of(context_.me)};
  request.headers.push_back({"Content-Type", "application/protobuf"});
  request.is_idempotent = is_idempotent(message);
  append_message(message, request.body);
  const std::size_t bytes = request.body.size();
  const http::Fetch::Limits limits{.time = timeout_for(bytes), .bytes = 64 * 1024};
  const auto slot = posts_.emplace(posts_.end());
  const bool is_append = message.type == raft::MessageType::append;
  const std::size_t urgent = is_urgent(message) ? 1 : 0;
  urgent_count_ += urgent;
  *slot = std::make_unique<http::Fetch>(
      context_.loop, *client, std::move(request), limits,
      [this, slot, client, is_append, urgent, bytes,
       begun = std::chrono::steady_clock::now()](const Result<http::Response>& response) {
        const auto ended = std::move(*slot);  // keeps the Fetch alive during this callback
        posts_.erase(slot);
        urgent_count_ -= urgent;
        if (is_append) note_append(response, std::chrono::steady_clock::now() - begun);
        if (response) status_.count_sent(bytes);
        responded(client, response);
      });
}

void PostSender::note_append(const Result<http::Response>& response,
                             std::chrono::nanoseconds took) {
  AppendLatency* const latency = context_.traffic.follower(peer_);
  if (latency == nullptr) return;
  response && response->head.status == 204 ? latency->accepted(took) : latency->failed();
}

void PostSender::responded(const std::shared_ptr<http::Client>& client,
                           const Result<http::Response>& response) {
  if (response && response->head.status == 204) {
    status_.reached();
  } else {
    const Error why = response ? refusal_of(context_.me, response->head) : response.error();
    if (response && response->head.status == 403) context_.reports.removed();
    if (response) addresses_.rejected();
    addresses_.failed(client);
    status_.failed("post to " + to_hex(peer_), why);
    context_.reports.lost(peer_);
    drop_proposals(SendQueue::Instant::max());
  }
  pump();
}

}  // namespace quorate::peer
