#include "server/v3/gateway/gateway_stream.h"

#include <memory>
#include <string>
#include <utility>

#include <google/protobuf/message.h>

#include "common/json/gateway_error.h"
#include "common/json/message_json.h"
#include "server/metrics/grpc_metrics.h"
#include "server/v3/gateway/gateway_reply.h"
#include "server/v3/rpc/dispatch.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

Result<std::string> lines_of(const Method& method, const std::vector<std::string>& frames) {
  std::string lines;
  Status status;
  for_each_message(frames, [&](std::string_view message) {
    lines += "{\"result\":";
    status = append_response(method, message, lines);
    lines += "}\n";
    return status.has_value();
  });
  if (!status) return status.error();
  return lines;
}

class StreamCall final : public GatewayCall {
 public:
  StreamCall(Services& services, const Route& route, net::ExchangePtr exchange,
             const net::RequestHead& head)
      : GatewayCall{services, route, std::move(exchange), gateway_context(head)},
        is_for_page_{head.headers->has("origin")} {}

  void send(Reply reply) override { send_frames(reply.take_framed(), 1); }

  void send_frames(std::vector<std::string> chunks, std::size_t messages) override {
    if (!is_open()) return;
    const std::size_t bytes = bytes_in(chunks);
    count_sent(bytes);
    convert(
        bytes,
        [&method = route().method, chunks = std::move(chunks)] { return lines_of(method, chunks); },
        [this, messages](std::string lines) {
          route().counters.msg_sent->add(messages);
          begin();
          write_lines(std::move(lines));
        });
  }

  // The end must not overtake a message that is being converted.
  void finish() override {
    if (!is_open()) return;
    convert(
        0, [] { return std::string{}; },
        [this](const std::string& /*nothing*/) {
          // A stream without messages gets no gRPC content-type header.
          if (!std::exchange(is_begun_, true)) exchange().begin(200, {kGatewayJson});
          exchange().finish({});
          close(no_error());
        });
  }

  void fail(const Error& error) override {
    if (!is_open()) return;
    if (is_begun_) {
      exchange().write(gateway_stream_error_body(error));
      exchange().finish({});
    } else {
      respond_error(error,
                    is_rejected_ ? gateway_error_body(error) : gateway_stream_error_body(error));
    }
    close(error);
  }

  // Fails a request that cannot be parsed. The error has the JSON form of a unary call's error.
  void reject(const Error& error) {
    is_rejected_ = true;
    end(error);
  }

 private:
  // Clients take each HTTP chunk, and each WebSocket message, for one response.
  void write_lines(std::string lines) {
    if (lines.find('\n') + 1 == lines.size()) return exchange().write(std::move(lines));
    for (std::size_t at = 0; at < lines.size() && is_open();) {
      const std::size_t next = lines.find('\n', at) + 1;
      exchange().write(lines.substr(at, next - at));
      at = next;
    }
  }

  void begin() {
    if (std::exchange(is_begun_, true)) return;
    net::HeaderLines lines{kGatewayJson, kGatewayGrpc};
    // By default, nginx would hold back the console's watches. Programs get only etcd's headers.
    if (is_for_page_) lines.push_back({"x-accel-buffering", "no"});
    exchange().begin(200, lines);
  }

  const bool is_for_page_;
  bool is_begun_ = false;
  bool is_rejected_ = false;
};

class StreamResponder final : public net::Responder {
 public:
  StreamResponder(const GrpcContext& context, const Route& route, const net::RequestHead& head,
                  const net::ExchangePtr& exchange)
      : context_{context},
        method_{route.method},
        call_{new StreamCall{context.services, route, exchange, head}},
        values_{context.message_bytes_max * 4} {
    context_.services.lasting.add_stream(*call_, method_);
    if (const Status set = call_->set_deadline(head.headers->find("grpc-timeout")); !set) {
      call_->reject(set.error());
    } else if (method_.kind == MethodKind::bidi_stream) {
      if (const Status served = admit(method_, context_.services, *call_, {}); served) {
        stream_ = method_.open(context_.services, call_);
      } else {
        call_->end(served.error());
      }
    } else {
      call_->set_body_deadline(context.body_timeout);
    }
  }

  void on_body(std::string_view bytes) override {
    if (!is_reading()) return;
    values_.append(bytes);
    take_values();
    if (!is_reading()) values_ = JsonStream{0};  // frees the memory
    input_.set(call_->holder(), values_.buffered_bytes());
  }
  void on_end() override {
    values_.finish();
    take_values();
  }
  void on_writable() override { call_->writable(); }
  void on_cancelled() override { call_->gone(); }

 private:
  [[nodiscard]] bool is_reading() const { return call_->is_open() && !is_ended_; }

  void take_values() {
    while (is_reading()) {
      std::unique_ptr<google::protobuf::Message> request{method_.request().New()};
      const auto next = values_.next(*request);
      if (!next) return refuse(next.error());
      if (*next == JsonStream::Next::more) return;
      if (*next == JsonStream::Next::end) return end_of_values();
      is_begun_ = true;
      take(request->SerializeAsString());
    }
  }

  // As in etcd, a malformed request half-closes the stream. A malformed first request fails the
  // call.
  void refuse(const Error& error) {
    if (is_begun_ && stream_ != nullptr) {
      is_ended_ = true;
      return stream_->on_half_close();
    }
    call_->reject({stream_ == nullptr ? Code::invalid_argument : Code::unknown, error.message});
  }

  // A server-streaming method takes one request. An empty body stands for an empty request.
  void take(const std::string& message) {
    if (stream_ != nullptr) return stream_->on_message(message);
    call_->body_complete();
    if (!std::exchange(is_handled_, true)) dispatch(method_, context_.services, call_, message);
  }
  void end_of_values() {
    if (stream_ != nullptr) return stream_->on_half_close();
    take({});
  }

  const GrpcContext& context_;
  const Method& method_;
  boost::intrusive_ptr<StreamCall> call_;
  JsonStream values_;
  std::unique_ptr<StreamHandler> stream_;
  net::Charge input_{net::Use::input};  // the incomplete request
  bool is_handled_ = false;
  bool is_begun_ = false;  // a request was read
  bool is_ended_ = false;  // no further request will be read
};

}  // namespace

net::ResponderPtr open_gateway_stream(const GrpcContext& context, const Route& route,
                                      const net::RequestHead& head, net::ExchangePtr exchange) {
  return new StreamResponder{context, route, head, exchange};
}

}  // namespace quorate::v3
