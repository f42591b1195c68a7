// Serves one request under /kv/: reads its body, logs in, and makes calls one after the other.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "common/callback.h"
#include "server/v3/gateway/gateway_reply.h"
#include "server/v3/plain/login.h"
#include "server/v3/plain/request.h"
#include "server/v3/plain/response.h"
#include "server/v3/rpc/grpc_call.h"

namespace quorate::v3::plain {

// A request whose head has been accepted.
struct Accepted {
  const GrpcContext& context;
  const net::RequestHead& head;
  Request request;
  Response response;
};

// Thread: main. The connection keeps it alive until it has responded or the client has gone.
class Operation : public net::Responder {
 public:
  explicit Operation(Accepted&& accepted);
  ~Operation() override;

  void on_body(std::string_view bytes) final;
  void on_end() final;
  void on_writable() final;
  void on_abandoned() final;
  void on_cancelled() final;
  void on_held(bool is_held) final;

 protected:
  // Makes the first call. Runs again after a call has failed because the login was out of date.
  virtual void start() = 0;
  // Responds with the error of a call.
  virtual void report(const Error& error) { response_.refuse(problem_of(error)); }

  // Calls a unary method by its gateway path, e.g. "/kv/put". If the call succeeds, `done` gets the
  // encoded response; otherwise fail() runs. Neither runs after the client has gone.
  void call(std::string_view path, std::string_view message, Callback<void(std::string)> done);
  // Logs in again and restarts if that may help; otherwise reports the error.
  void fail(const Error& error);
  [[nodiscard]] bool restarts_after(const Error& error) const;

  [[nodiscard]] const Route& route_of(std::string_view path) const;
  [[nodiscard]] Services& services() const { return context_.services; }
  [[nodiscard]] std::size_t message_bytes_max() const { return context_.message_bytes_max; }

  Request request_;
  Response response_;
  std::string body_;
  CallContext caller_;
  boost::intrusive_ptr<GatewayCall> call_;  // the call under way, or null

 private:
  class UnaryStep;
  [[nodiscard]] bool is_waited_for() const;
  [[nodiscard]] bool is_outdated_login(const Error& error) const;
  void limit_body_time();
  void refuse_body(const Problem& problem);
  void log_in();
  void count_wrong_password() const;
  void drop_body();
  void release();

  const GrpcContext& context_;
  std::optional<BasicLogin> basic_;
  std::string declared_length_;  // HTTP/2 does not hold a body to its Content-Length
  net::Charge input_{net::Use::input};
  net::Timer body_deadline_;
  std::optional<Problem> body_problem_;  // waits for the end of the body
  int restarts_ = 0;
};

[[nodiscard]] net::ResponderPtr open_operation(Accepted&& accepted);

// In read.cc, write.cc, refresh.cc, watch.cc, decode.cc and snapshot.cc.
[[nodiscard]] net::ResponderPtr open_key_read(Accepted&& accepted);
[[nodiscard]] net::ResponderPtr open_listing(Accepted&& accepted);
[[nodiscard]] net::ResponderPtr open_write(Accepted&& accepted);
[[nodiscard]] net::ResponderPtr open_refresh(Accepted&& accepted);
[[nodiscard]] net::ResponderPtr open_event_stream(Accepted&& accepted);
[[nodiscard]] net::ResponderPtr open_body_decoding(Accepted&& accepted);
[[nodiscard]] net::ResponderPtr open_snapshot_download(Accepted&& accepted);

}  // namespace quorate::v3::plain
