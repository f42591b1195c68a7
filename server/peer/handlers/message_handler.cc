#include "server/peer/handlers/message_handler.h"

#include <chrono>
#include <string>
#include <utility>

#include "server/peer/handlers/respond.h"
#include "server/peer/wire/message_codec.h"

namespace quorate::peer {
namespace {

class MessageHandler final : public net::Responder {
 public:
  MessageHandler(const net::RequestHead& head, net::ExchangePtr exchange, Transport& transport)
      : exchange_{std::move(exchange)},
        transport_{transport},
        sender_urls_{head.headers->find("x-peerurls")} {
    exchange_->limit_body_time();
  }

  void on_body(std::string_view bytes) override {
    if (body_.size() + bytes.size() > kMessageBytesMax) {
      return exchange_->reset(net::ResetCode::enhance_your_calm);
    }
    body_ += bytes;
  }
  void on_end() override {
    auto parsed = parse_lone_message(body_);
    if (!parsed) return say(400, "error unmarshalling raft message");
    if (!parsed->message) return say(204);
    if (transport_.is_removed(parsed->message->from)) {
      return say(403, "cannot process message from removed member");
    }
    const Context& context = transport_.context();
    // Raft would drop the message, and its sender would take this machine for the other member.
    if (parsed->message->to != context.me.member) {
      const auto urls = parse_urls(sender_urls_);
      if (urls && transport_.misaddressed()) transport_.misaddressed()(*urls);
      return say(kNotForMe.status, std::string{kNotForMe.text});
    }
    if (Peer* const peer = transport_.find(parsed->message->from))
      peer->count_received(body_.size());
    context.traffic.received.count(*parsed->message, std::chrono::steady_clock::now());
    context.listener.receive(*std::move(parsed->message));
    say(204);
  }
  void on_cancelled() override {}

 private:
  void say(int status, std::string text = {}) {
    respond(*exchange_, transport_.context().me, status, std::move(text));
  }

  net::ExchangePtr exchange_;
  Transport& transport_;
  std::string sender_urls_;
  std::string body_;
};

}  // namespace

net::ResponderPtr open_message(const net::RequestHead& head, net::ExchangePtr exchange,
                               Transport& transport) {
  return new MessageHandler{head, std::move(exchange), transport};
}

}  // namespace quorate::peer
