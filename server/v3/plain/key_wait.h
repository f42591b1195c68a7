// Waits for the next change of a key, as one watch of the Watch service. So a wait is permitted,
// counted and ended like a watch.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "common/callback.h"
#include "server/v3/gateway/gateway_reply.h"

namespace quorate::v3::plain {

// Thread: main. It writes nothing to the exchange.
class KeyWait final : public GatewayCall {
 public:
  // `done` gets no_error() if the key may have changed, or if the time is over. It does not run
  // after the client has gone.
  KeyWait(Services& services, const Route& watch_route, net::ExchangePtr exchange,
          CallContext caller, Callback<void(const Error&)> done);

  // Waits for a change after `revision`.
  void start(const std::string& key, std::int64_t revision, std::chrono::nanoseconds time_max);

  void send(Reply reply) override { send_frames(reply.take_framed(), 1); }
  void send_frames(std::vector<std::string> chunks, std::size_t messages) override;
  void finish() override;
  void fail(const Error& error) override;
  void mark_as_watch() override {}  // the response is a value, which a client cannot resume

 private:
  void end_later(Error end_with);

  Callback<void(const Error&)> done_;
  net::Timer timer_;
  std::size_t messages_ = 0;
};

}  // namespace quorate::v3::plain
