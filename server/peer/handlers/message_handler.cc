#include "server/peer/handlers/message_handler.h"

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "common/text/hex.h"
#include "server/peer/handlers/respond.h"
#include "server/peer/wire/message_codec.h"

namespace quorate::peer {
namespace {

constexpr Refusal kMalformedMessage{400, "error unmarshalling raft message"};
constexpr Refusal kMessageOfRemoved{403, "cannot process message from removed member"};

class MessageHandler final : public net::Responder {
 public:
  MessageHandler(const net::RequestHead& head, net::ExchangePtr exchange, Transport& transport)
      : exchange_{std::move(exchange)},
        transport_{transport},
        sender_urls_{head.headers->find("x-peerurls")} {
    exchange_->limit_body_time();
    if (head.path == kBatchPath) batch_.emplace(StreamKind::message, MemberId{}, MemberId{});
  }

  void on_body(std::string_view bytes) override {
    uncounted_bytes_ += bytes.size();
    if (batch_) return read_batch(bytes);
    if (body_.size() + bytes.size() > kMessageBytesMax) {
      return exchange_->reset(net::ResetCode::enhance_your_calm);
    }
    body_ += bytes;
  }
  void on_end() override {
    const bool is_complete = batch_ ? batch_->is_between_frames() : read_single();
    if (!is_complete && !refusal_) refusal_ = kMalformedMessage;
    const Identity& me = transport_.context().me;
    if (refusal_) return respond(*exchange_, me, refusal_->status, std::string{refusal_->text});
    const std::string cluster = to_hex(me.cluster);
    exchange_->respond(204, {{"x-etcd-cluster-id", cluster}, {kAcceptsBatches, "1"}}, {});
  }
  void on_cancelled() override {}

 private:
  bool read_single() {
    auto parsed = parse_lone_message(body_);
    if (!parsed) return false;
    if (parsed->message) refusal_ = deliver(*std::move(parsed->message));
    return true;
  }

  // Delivers each message as it arrives, so a batch that times out has still made progress.
  void read_batch(std::string_view bytes) {
    if (refusal_) return;
    const Status ok = batch_->read(bytes, [this](raft::Message message) {
      if (!refusal_) refusal_ = deliver(std::move(message));
    });
    if (!ok) refusal_ = kMalformedMessage;
  }

  std::optional<Refusal> deliver(raft::Message message) {
    if (transport_.is_removed(message.from)) return kMessageOfRemoved;
    const Context& context = transport_.context();
    // Raft would drop the message, and its sender would take this machine for the other member.
    if (message.to != context.me.member) {
      const auto urls = parse_urls(sender_urls_);
      if (urls && transport_.misaddressed()) transport_.misaddressed()(*urls);
      return kNotForMe;
    }
    if (Peer* const peer = transport_.find(message.from))
      peer->count_received(std::exchange(uncounted_bytes_, 0));
    context.traffic.received.count(message, std::chrono::steady_clock::now());
    context.listener.receive(std::move(message));
    return {};
  }

  net::ExchangePtr exchange_;
  Transport& transport_;
  std::string sender_urls_;
  std::string body_;  // of a single message
  std::optional<FrameReader> batch_;
  std::size_t uncounted_bytes_ = 0;  // for the sender's metric
  std::optional<Refusal> refusal_;
};

}  // namespace

net::ResponderPtr open_message(const net::RequestHead& head, net::ExchangePtr exchange,
                               Transport& transport) {
  return new MessageHandler{head, std::move(exchange), transport};
}

}  // namespace quorate::peer
