#include "server/peer/post_sender.h"

#include <algorithm>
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

http::Request request_for(const std::vector<raft::Message>& batch, const Identity& me) {
  http::Request request{.method = "POST", .target = "/raft", .headers = peer_headers_of(me)};
  request.is_idempotent = std::ranges::all_of(batch, is_idempotent);
  if (batch.size() == 1) {
    request.headers.push_back({"Content-Type", "application/protobuf"});
    append_message(batch.front(), request.body);
    return request;
  }
  request.target = kBatchPath;
  for (const raft::Message& message : batch) {
    request.body = message_frame(std::move(request.body), message);
  }
  return request;
}

}  // namespace

void BatchLimit::note_post(std::size_t delivered_bytes, std::chrono::duration<double> took) {
  const double per_second = static_cast<double>(delivered_bytes) / std::max(took.count(), 1e-3);
  // A quick post may only have been small, so it does not lower the limit.
  const std::size_t lowest = took < std::chrono::seconds{1} ? bytes_ : kBytesMin;
  bytes_ = std::clamp(static_cast<std::size_t>(per_second), lowest, kBytesMax);
}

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
    if (!message && may_post_other()) message = queue_.pop_other();
    if (!message) return;
    post(fill_batch(*std::move(message)));
  }
}

// Concurrent posts overtake each other. A follower rejects an append that comes early, and Raft
// then sends the entries again. So batches of appends go one after another.
bool PostSender::may_post_other() const {
  if (accepts_batches_ && append_count_ > 0) return false;
  return posts_.size() - urgent_count_ + 1 < kPostsMax;
}

std::vector<raft::Message> PostSender::fill_batch(raft::Message first) {
  std::size_t bytes = size_of(first);
  std::vector<raft::Message> batch;
  batch.push_back(std::move(first));
  while (accepts_batches_ && bytes < batch_limit_.bytes()) {
    auto next = is_urgent(batch.front()) ? queue_.pop_urgent() : queue_.pop_other();
    if (!next) break;
    bytes += size_of(*next);
    batch.push_back(*std::move(next));
  }
  return batch;
}

void PostSender::post(const std::vector<raft::Message>& batch) {
  ENSURE(posts_.size() < kPostsMax);
  const auto client = addresses_.pick();
  if (client == nullptr) return context_.reports.lost(peer_);
  http::Request request = request_for(batch, context_.me);
  const std::size_t bytes = request.body.size();
  const http::Fetch::Limits limits{.time = timeout_for(bytes), .bytes = 64 * 1024};
  const auto slot = posts_.emplace(posts_.end());
  const bool is_append = batch.front().type == raft::MessageType::append;
  const std::size_t urgent = is_urgent(batch.front()) ? 1 : 0;
  urgent_count_ += urgent;
  if (is_append) ++append_count_;
  *slot = std::make_unique<http::Fetch>(
      context_.loop, *client, std::move(request), limits,
      [this, slot, client, is_append, urgent, bytes,
       begun = std::chrono::steady_clock::now()](const Result<http::Response>& response) {
        const auto ended = std::move(*slot);  // keeps the Fetch alive during this callback
        posts_.erase(slot);
        urgent_count_ -= urgent;
        const auto took = std::chrono::steady_clock::now() - begun;
        batch_limit_.note_post(response ? bytes : 0, took);
        if (is_append) append_ended(response, took);
        if (response) status_.count_sent(bytes);
        responded(client, response);
      });
}

void PostSender::append_ended(const Result<http::Response>& response,
                              std::chrono::nanoseconds took) {
  --append_count_;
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
  accepts_batches_ = response && !response->head.find(kAcceptsBatches).empty();
  if (queue_.limit_messages(accepts_batches_ ? SendQueue::Limits{}.messages : kUnbatchedQueueMax)) {
    context_.reports.lost(peer_);
  }
  pump();
}

}  // namespace quorate::peer
