// The common base of the JSON gateway's unary and streaming calls.
#pragma once

#include <chrono>
#include <list>
#include <string>
#include <string_view>
#include <vector>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/net/http.h"
#include "server/net/loop/timer_wheel.h"
#include "server/v3/large/long_text.h"
#include "server/v3/rpc/call.h"
#include "server/v3/rpc/method.h"

namespace quorate::v3 {

inline constexpr net::HeaderLine kGatewayJson{"content-type", "application/json"};
inline constexpr net::HeaderLine kGatewayGrpc{"grpc-metadata-content-type", "application/grpc"};
inline constexpr std::size_t kGatewayTimeoutDigitsMax = 19;  // gRPC has 8

[[nodiscard]] CallContext gateway_context(const net::RequestHead& head);

// Appends a response of this method as JSON. Thread: any.
[[nodiscard]] Status append_response(const Method& method, std::string_view encoded,
                                     std::string& out);

// The same for a unary response. It may be long, so at most two copies exist at a time.
[[nodiscard]] Result<std::string> to_json(const Method& method, Reply reply);

// Calls `take` for each message of these gRPC frames, until it returns false. Thread: any.
void for_each_message(const std::vector<std::string>& frames,
                      FunctionRef<bool(std::string_view)> take);
[[nodiscard]] std::size_t bytes_in(const std::vector<std::string>& frames);

// Thread: its loop.
class GatewayCall : public Call {
 public:
  GatewayCall(Services& services, const Route& route, net::ExchangePtr exchange,
              CallContext context);

  [[nodiscard]] bool is_open() const override { return !is_closed_ && exchange_->is_open(); }
  [[nodiscard]] bool is_backlogged() const override {
    return unsent_bytes() >= net::Exchange::kBacklogBytes;
  }
  [[nodiscard]] std::size_t unsent_bytes() const override {
    return exchange_->unsent_bytes() + converted_bytes_;
  }
  [[nodiscard]] net::TimerWheel& timers() override { return exchange_->timers(); }
  [[nodiscard]] net::Holder& holder() const override { return exchange_->holder(); }
  void will_last() override { exchange_->response_may_last(); }
  void mark_as_watch() override { exchange_->mark_as_watch(); }
  void hold_requests(bool is_held) override { exchange_->hold_body(is_held); }

  // ---- For the responder

  // `timeout` is the header Grpc-Timeout, or empty. After an error the call must not begin.
  [[nodiscard]] Status set_deadline(std::string_view timeout);
  void writable() { notify_writable(); }
  void gone();  // the client has disconnected
  // Responds with 408 if the body stops growing before body_complete() is called.
  void set_body_deadline(std::chrono::nanoseconds after);
  void body_complete() { body_deadline_.disarm(); }

 protected:
  [[nodiscard]] net::Exchange& exchange() { return *exchange_; }
  // Ends the exchange. Requires: nothing was sent.
  void respond_error(const Error& error, std::string body);
  // Converts `bytes` of protobuf with build_text(), and passes the text to `write` if the call is
  // still open. The writes keep their order. An error ends the call.
  void convert(std::size_t bytes, BuildText build, Callback<void(std::string)> write);
  [[nodiscard]] const Route& route() const { return route_; }
  [[nodiscard]] Services& services() const { return services_; }
  // Call with the size of each response as protobuf.
  void count_sent(std::size_t bytes);
  void close(const Error& end);

 private:
  struct Conversion {
    std::size_t bytes;
    BuildText build;
    Callback<void(std::string)> write;
  };
  void convert_waiting();
  void converted(Result<std::string> text);

  Services& services_;
  const Route& route_;
  net::ExchangePtr exchange_;
  net::Timer deadline_;
  net::Timer body_deadline_;
  bool is_closed_ = false;
  std::list<Conversion> conversions_;  // the first is under way
  std::size_t converted_bytes_ = 0;    // of all of them
  bool is_in_build_ = false;           // inside build_text()
};

}  // namespace quorate::v3
