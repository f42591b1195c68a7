#include "server/v3/rpc/grpc_call.h"

#include <limits>
#include <string>
#include <utility>

#include "common/ensure.h"
#include "common/grpc/frame.h"
#include "common/grpc/status.h"
#include "server/metrics/metrics.h"
#include "server/v3/rpc/decompressor.h"
#include "server/v3/rpc/dispatch.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

// A shorter timeout counts as already expired.
constexpr std::chrono::microseconds kTimeoutMin{1};

constexpr net::HeaderLine kContentType{"content-type", "application/grpc"};

bool is_grpc_content(std::string_view type) {
  constexpr std::string_view kBase = "application/grpc";
  if (type.substr(0, kBase.size()) != kBase) return false;
  return type.size() == kBase.size() || type[kBase.size()] == '+' || type[kBase.size()] == ';';
}

// Response headers echo text from the client, and their size is limited.
constexpr std::size_t kContentTypeBytesMax = 256;
constexpr std::size_t kMessageBytesMax = 4096;

std::string message_line(std::string_view message) {
  return grpc::percent_encode(message.substr(0, kMessageBytesMax));
}

// The response echoes the request's subtype: "application/grpc;x" becomes "application/grpc+x".
// Empty if there is no subtype.
std::string subtype_of(std::string_view request_type) {
  const std::size_t base = kContentType.value.size();
  const bool has_subtype =
      request_type.size() > base + 1 && request_type.size() <= kContentTypeBytesMax;
  return has_subtype ? "+" + std::string{request_type.substr(base + 1)} : std::string{};
}

// The headers of nearly every response.
const net::HeaderLines& plain_head() {
  static const net::HeaderLines lines{kContentType};
  return lines;
}
const net::HeaderLines& good_end() {
  static const net::HeaderLines lines{{"grpc-status", "0"}, {"grpc-message", {}}};
  return lines;
}

class GrpcCall final : public Call {
 public:
  GrpcCall(const GrpcContext& grpc, const Route& route, net::ExchangePtr exchange,
           const net::RequestHead& head)
      : grpc_{grpc},
        route_{route},
        exchange_{std::move(exchange)},
        subtype_{subtype_of(head.headers->find("content-type"))} {
    context_ = grpc_context_of(head);
    route_.counters.started->add();
    const bool is_unary = route_.method.kind == MethodKind::unary;
    if (!is_unary) grpc_.services.lasting.add_stream(*this, route_.method);
    grpc_.metrics.server.count_request(
        is_unary ? metrics::RequestType::unary : metrics::RequestType::stream,
        head.headers->find("client-api-version"));
  }

  // ---- Call

  void send(Reply reply) override {
    if (!is_open()) return;
    const std::size_t bytes = reply.size();
    if (bytes > kResponseBytesMax) return fail(response_too_large(bytes, kResponseBytesMax));
    if (stats != nullptr) stats->response_bytes = bytes;
    count_response(grpc_.services, route_.method, *this, bytes);
    begin();
    route_.counters.msg_sent->add();
    for (auto& chunk : reply.take_framed()) {
      grpc_.metrics.network.client_grpc_sent_bytes.add(chunk.size());
      exchange_->write(std::move(chunk));
    }
    if (route_.method.kind == MethodKind::unary) finish();
  }

  void send_frames(std::vector<std::string> chunks, std::size_t messages) override {
    if (!is_open()) return;
    begin();
    route_.counters.msg_sent->add(messages);
    for (auto& chunk : chunks) {
      count_response(grpc_.services, route_.method, *this, chunk.size());
      grpc_.metrics.network.client_grpc_sent_bytes.add(chunk.size());
      exchange_->write(std::move(chunk));
    }
  }

  void finish() override {
    if (is_open()) end_with(no_error());
  }

  void fail(const Error& error) override {
    if (is_open()) end_with(error);
  }

  [[nodiscard]] bool is_open() const override { return !is_closed_ && exchange_->is_open(); }
  [[nodiscard]] bool is_backlogged() const override {
    return unsent_bytes() >= net::Exchange::kBacklogBytes;
  }
  [[nodiscard]] std::size_t unsent_bytes() const override { return exchange_->unsent_bytes(); }
  [[nodiscard]] net::TimerWheel& timers() override { return exchange_->timers(); }
  [[nodiscard]] net::Holder& holder() const override { return exchange_->holder(); }
  void will_last() override { exchange_->response_may_last(); }
  void mark_as_watch() override { exchange_->mark_as_watch(); }
  void hold_requests(bool is_held) override { hold(is_service_behind_, is_held); }

  // ---- For the responder

  void hold_compressed(bool is_held) { hold(is_decompressor_behind_, is_held); }
  void set_deadline(std::chrono::nanoseconds after) {
    context_.timeout = after;
    context_.timeout_begun = begun_at_;
    exchange_->timers().arm(deadline_, after, [this] { end(deadline_exceeded()); });
  }
  // Limits the time in which the request does not grow. On expiry the stream is reset, so that the
  // client does not mistake the end for a response.
  void set_body_deadline(std::chrono::nanoseconds after) {
    exchange_->timers().arm(body_deadline_, after, [this, after, mark = holder().upload_mark()] {
      if (holder().has_uploaded_since(mark)) return set_body_deadline(after);
      const CallPtr self{this};
      exchange_->reset(net::ResetCode::cancel);
      gone();
    });
  }
  void body_complete() { body_deadline_.disarm(); }
  void writable() { notify_writable(); }
  void gone() {
    const CallPtr self{this};
    const auto cancel = take_cancelled();
    close(client_gone());
    if (cancel) cancel();
    withdraw_proposal();
  }

 private:
  static constexpr std::size_t kResponseBytesMax = std::numeric_limits<std::int32_t>::max();

  void hold(bool& cause, bool is_held) {
    if (std::exchange(cause, is_held) == is_held) return;
    exchange_->hold_body(is_service_behind_ || is_decompressor_behind_);
  }

  void begin() {
    if (std::exchange(is_begun_, true)) return;
    if (subtype_.empty()) return exchange_->begin(200, plain_head());
    const std::string type = content_type();
    exchange_->begin(200, {{"content-type", type}});
  }
  [[nodiscard]] std::string content_type() const {
    return std::string{kContentType.value} + subtype_;
  }

  // Sends the status in trailers, or in the headers if nothing was sent yet.
  void end_with(const Error& end) {
    if (is_begun_ && end.code == Code::ok) {
      exchange_->finish(good_end());
      return close(end);
    }
    const std::string code = std::to_string(static_cast<int>(end.code));
    const std::string message = message_line(end.message);
    if (is_begun_) {
      exchange_->finish({{"grpc-status", code}, {"grpc-message", message}});
    } else {
      const std::string type = content_type();
      exchange_->respond(
          200, {{"content-type", type}, {"grpc-status", code}, {"grpc-message", message}}, {});
    }
    close(end);
  }

  void close(const Error& end) {
    if (std::exchange(is_closed_, true)) return;
    count_end(route_, end.code, begun_at_);
    if (stats != nullptr) stats->is_success = end.code == Code::ok;
    deadline_.disarm();
    body_deadline_.disarm();
    close_down(end);
  }

  const GrpcContext& grpc_;
  const Route& route_;
  net::ExchangePtr exchange_;
  std::string subtype_;
  std::chrono::steady_clock::time_point begun_at_ = std::chrono::steady_clock::now();
  net::Timer deadline_;
  net::Timer body_deadline_;
  bool is_begun_ = false;
  bool is_closed_ = false;
  bool is_service_behind_ = false;
  bool is_decompressor_behind_ = false;
};

class GrpcResponder final : public net::Responder {
 public:
  GrpcResponder(const GrpcContext& context, const Route& route, const net::RequestHead& head,
                const net::ExchangePtr& exchange)
      : context_{context},
        route_{route},
        exchange_{exchange},
        call_{new GrpcCall{context, route, exchange, head}},
        splitter_{context.message_bytes_max},
        encoding_{head.headers->find("grpc-encoding")} {}

  void start(const net::RequestHead& head) {
    if (head.headers->has("grpc-timeout") && !set_deadline(head.headers->find("grpc-timeout"))) {
      return;
    }
    if (route_.method.kind == MethodKind::bidi_stream) {
      const Status served = admit(route_.method, context_.services, *call_, {});
      if (!served) return call_->end(served.error());
      stream_ = route_.method.open(context_.services, call_);
    } else {
      call_->set_body_deadline(context_.body_timeout);
    }
  }

  void on_body(std::string_view bytes) override {
    if (!call_->is_open()) return;
    context_.metrics.network.client_grpc_received_bytes.add(bytes.size());
    const Status status = splitter_.feed(bytes, [this](const grpc::Frame& frame) { take(frame); });
    if (!status) return call_->end(status.error());
    count_input();
  }

  void on_end() override {
    call_->body_complete();
    is_end_waiting_ = decompressor_ != nullptr && !decompressor_->is_idle();
    if (!is_end_waiting_) take_end();
  }

  void on_writable() override { call_->writable(); }
  void on_cancelled() override { call_->gone(); }
  void on_held(bool is_held) override {
    if (!call_->is_open()) return;
    is_held ? call_->body_complete() : call_->set_body_deadline(context_.body_timeout);
  }

 private:
  void count_input() {
    const std::size_t compressed = decompressor_ ? decompressor_->waiting_bytes() : 0;
    input_.set(exchange_->holder(), splitter_.buffered_bytes() + compressed + handled_bytes_);
  }

  // False if the call has ended.
  bool set_deadline(std::string_view text) {
    const auto timeout = grpc::parse_timeout(text);
    if (!timeout) {
      exchange_->reset(net::ResetCode::protocol_error);
      call_->gone();
    } else if (*timeout < kTimeoutMin) {
      call_->end(deadline_exceeded());
    } else {
      call_->set_deadline(*timeout);
    }
    return call_->is_open();
  }

  void take(const grpc::Frame& frame) {
    if (frame.is_compressed) {
      const Status known =
          grpc::check_compression(encoding_, encoding_ == "gzip", grpc::Receiver::server);
      if (!known) return call_->end(known.error());
    } else if (decompressor_ == nullptr) {
      return take(frame.message);
    }
    if (decompressor_ == nullptr) {
      decompressor_ = std::make_unique<Decompressor>(
          context_.services.offload, context_.message_bytes_max,
          [this](const Result<std::string>& message) { take_decompressed(message); });
    }
    decompressor_->add(frame);
    pace_client();
  }

  // A stream must not send faster than the worker decompresses.
  void pace_client() { call_->hold_compressed(stream_ != nullptr && !decompressor_->is_idle()); }

  void take_decompressed(const Result<std::string>& message) {
    const net::ResponderPtr self{this};  // the end of the call may drop the last other reference
    if (!call_->is_open()) return;
    pace_client();
    message ? take(*message) : call_->end(message.error());
    count_input();
    if (is_end_waiting_ && decompressor_->is_idle()) take_end();
  }

  void take_end() {
    if (!call_->is_open()) return;
    if (const Status whole = splitter_.finish(); !whole) return call_->end(whole.error());
    if (stream_ != nullptr) {
      stream_->on_half_close();
    } else if (!is_handled_) {
      call_->end({Code::internal, "EOF"});  // no message at all
    }
  }

  void take(std::string_view message) {
    route_.counters.msg_received->add();
    if (stream_ != nullptr) return stream_->on_message(message);
    if (std::exchange(is_handled_, true)) return;  // unary calls have one message
    call_->body_complete();
    handled_bytes_ = message.size();
    dispatch(route_.method, context_.services, call_, message);
  }

  const GrpcContext& context_;
  const Route& route_;
  net::ExchangePtr exchange_;
  boost::intrusive_ptr<GrpcCall> call_;
  grpc::FrameSplitter splitter_;
  std::string encoding_;
  std::unique_ptr<Decompressor> decompressor_;  // from the first compressed message on
  std::unique_ptr<StreamHandler> stream_;
  std::size_t handled_bytes_ = 0;  // a unary call keeps its parsed request
  net::Charge input_{net::Use::input};
  bool is_handled_ = false;
  bool is_end_waiting_ = false;  // the request has ended behind messages that are still compressed
};

// Responds without a call: the request is not gRPC, or names an unknown method.
void refuse(net::Exchange& exchange, int status, const Error& error) {
  const std::string code = std::to_string(static_cast<int>(error.code));
  const std::string message = message_line(error.message);
  net::HeaderLines lines{kContentType, {"grpc-status", code}, {"grpc-message", message}};
  if (status == 405) lines.push_back({"allow", "POST"});
  exchange.respond(status, lines, {});
}

class Ignore final : public net::Responder {
 public:
  void on_body(std::string_view /*bytes*/) override {}
  void on_end() override {}
  void on_cancelled() override {}
};

}  // namespace

// Flattened: each name is then compared as a constant, without a call.
[[gnu::flatten]] CallContext grpc_context_of(const net::RequestHead& head) {
  CallContext context;
  std::string_view token = head.headers->find("token");
  if (token.empty()) token = head.headers->find("authorization");
  if (!token.empty()) context.token = token;
  context.needs_leader = head.headers->find("hasleader") == "true";
  context.auto_promote = head.headers->find("quorate-auto-promote") == "true";
  context.is_python = head.headers->find("user-agent").starts_with("grpc-python");
  context.version = client_version_of(head.headers->find("client-api-version"));
  context.common_name = head.peer->common_name;
  context.remote = head.peer->address;
  return context;
}

void respond_unary(net::Exchange& exchange, Reply reply) {
  exchange.begin(200, plain_head());
  for (auto& chunk : reply.take_framed()) exchange.write(std::move(chunk));
  exchange.finish(good_end());
}

void respond_unary(net::Exchange& exchange, const Error& error) {
  refuse(exchange, 200, error);
}

void count_end(const Route& route, Code code, std::chrono::steady_clock::time_point begun) {
  route.counters.handled(code);
  if (route.counters.handling != nullptr) {
    route.counters.handling->observe(std::chrono::steady_clock::now() - begun);
  }
}

net::ResponderPtr open_grpc(const GrpcContext& context, const net::RequestHead& head,
                            net::ExchangePtr exchange) {
  const std::string_view type = head.headers->find("content-type");
  if (!is_grpc_content(type)) {
    refuse(
        *exchange, 415,
        {Code::invalid_argument, "invalid gRPC request content-type \"" + std::string{type} + '"'});
    return new Ignore;
  }
  if (head.method != "POST") {
    refuse(*exchange, 405,
           {Code::internal, "http2Server.operateHeaders parsed a :method field: " +
                                std::string{head.method} + " which should be POST"});
    return new Ignore;
  }
  const Route* route = head.query.empty() ? context.methods.find_grpc(head.path) : nullptr;
  if (route == nullptr) {
    std::string path{head.path};
    if (!head.query.empty()) path.append("?").append(head.query);
    refuse(*exchange, 200, context.methods.unknown(path));
    return new Ignore;
  }
  boost::intrusive_ptr<GrpcResponder> responder{new GrpcResponder{context, *route, head, exchange}};
  responder->start(head);
  return responder;
}

}  // namespace quorate::v3
