// Sends the response to a request under /kv/, with the headers that keep a browser from running,
// embedding or caching it.
#pragma once

#include <cstdint>
#include <string>

#include "server/http/sender.h"
#include "server/net/http.h"
#include "server/v3/plain/problem.h"

namespace quorate::v3::plain {

inline constexpr net::HeaderLine kJsonType{"content-type", "application/json"};

// Thread: main. Only the first call that begins a response has an effect.
class Response {
 public:
  Response(net::ExchangePtr exchange, const net::RequestHead& head, http::Sender sender);

  // HTTP/2 takes 15 header lines, so `lines` may hold seven.
  void send(int status, net::HeaderLines lines, std::string body);
  void refuse(const Problem& problem, net::HeaderLines lines = {});
  // Begins a response of server-sent events. Write them to exchange().
  void begin_events();
  // The length reveals a broken transfer even over HTTP/1.0, which nginx speaks to its upstream.
  void begin_snapshot(std::uint64_t bytes);

  // HTTP/2 resets a stream whose response ends before its request. curl 7.88 then reports a framing
  // error instead of the response.
  [[nodiscard]] bool may_precede_body_end() const { return !is_http2_; }
  [[nodiscard]] bool is_begun() const { return is_begun_; }
  [[nodiscard]] const net::ExchangePtr& exchange() const { return exchange_; }

 private:
  void add_common(net::HeaderLines& lines) const;

  net::ExchangePtr exchange_;
  std::string allowed_origin_;  // empty unless --cors names the sender
  bool is_http2_;
  bool is_head_;
  bool is_begun_ = false;
};

}  // namespace quorate::v3::plain
