// Keeps the head and the body of a request until an application opens it. From then on it only
// passes the events on.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "common/function_ref.h"
#include "server/net/http.h"

namespace quorate::v3 {

// Thread: the loop that owns the exchange.
class HeldRequest : public net::Responder {
 public:
  HeldRequest(const net::RequestHead& head, net::ExchangePtr exchange);

  void on_body(std::string_view bytes) final;
  void on_end() final;
  void on_writable() final;
  void on_responded() final;
  void on_abandoned() override;
  void on_cancelled() final;

 protected:
  using Open = FunctionRef<net::ResponderPtr(const net::RequestHead&, net::ExchangePtr)>;
  void open(Open opener);
  // The opened request gets the rest of this time as its grpc-timeout.
  void set_timeout(std::chrono::nanoseconds timeout);

  // These two are called only while the request is held. The first may open it.
  virtual void before_body(std::size_t bytes) = 0;
  virtual void given_up() = 0;  // the client has gone

  [[nodiscard]] net::RequestHead head() const { return head_with(headers_); }
  [[nodiscard]] std::string_view body() const { return body_; }
  [[nodiscard]] bool is_complete() const { return is_complete_; }
  [[nodiscard]] bool is_opened() const { return responder_ != nullptr; }
  [[nodiscard]] net::Exchange& exchange() const { return *exchange_; }

 private:
  [[nodiscard]] bool is_served() const { return is_opened() && exchange_->is_open(); }
  [[nodiscard]] net::RequestHead head_with(const net::Headers& headers) const;
  [[nodiscard]] net::Headers headers_with_time_left() const;

  net::ExchangePtr exchange_;
  net::HttpVersion version_;
  std::string method_;
  std::string path_;
  std::string query_;
  std::string authority_;
  net::Headers headers_;
  net::Peer peer_;
  bool allows_take_over_;
  std::string body_;
  bool is_complete_ = false;
  std::optional<std::chrono::nanoseconds> deadline_;
  net::ResponderPtr responder_;
};

}  // namespace quorate::v3
