#include "server/v3/gateway/gateway_call.h"

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <utility>

#include <google/protobuf/message.h>

#include "common/json/gateway_error.h"
#include "common/json/message_json.h"
#include "server/http/text_handler.h"
#include "server/metrics/grpc_metrics.h"
#include "server/v3/gateway/gateway_reply.h"
#include "server/v3/gateway/gateway_stream.h"
#include "server/v3/rpc/dispatch.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

constexpr std::array<std::string_view, 3> kPrefixes{"/v3", "/v3beta", "/v3alpha"};

// What follows the prefix, with its slash; empty when the path is not the gateway's.
std::string_view below_prefix(std::string_view path) {
  for (const auto prefix : kPrefixes) {
    if (path.substr(0, prefix.size()) != prefix) continue;
    const auto rest = path.substr(prefix.size());
    if (!rest.empty() && rest.front() == '/') return rest;
  }
  return {};
}

// The response is one JSON value.
class UnaryCall final : public GatewayCall {
 public:
  using GatewayCall::GatewayCall;

  void send(Reply reply) override {
    if (!is_open()) return;
    const std::size_t bytes = reply.size();
    count_sent(bytes);
    auto build = [&method = route().method, reply = std::move(reply)]() mutable {
      return to_json(method, std::move(reply));
    };
    convert(bytes, std::move(build), [this](std::string body) {
      route().counters.msg_sent->add();
      exchange().respond(200, {kGatewayJson, kGatewayGrpc}, std::move(body));
      close(no_error());
    });
  }

  void send_frames(std::vector<std::string> /*chunks*/, std::size_t /*messages*/) override {}
  void finish() override {}

  void fail(const Error& error) override {
    if (!is_open()) return;
    respond_error(error, gateway_error_body(error));
    close(error);
  }
};

class GatewayResponder final : public net::Responder {
 public:
  GatewayResponder(const GrpcContext& context, const Route& route, const net::RequestHead& head,
                   const net::ExchangePtr& exchange)
      : context_{context},
        method_{route.method},
        call_{new UnaryCall{context.services, route, exchange, gateway_context(head)}},
        timeout_{head.headers->find("grpc-timeout")} {
    call_->set_body_deadline(context.body_timeout);
  }

  void on_body(std::string_view bytes) override {
    // A message in JSON, with base64, field names and escapes, is usually at most twice its binary
    // size. The limit allows four times that size.
    if (!call_->is_open()) return;
    const std::size_t size = body_.size() + bytes.size();
    if (size > context_.message_bytes_max * 4) return refuse_size(size);
    body_ += bytes;
    input_.set(call_->holder(), size);
  }

  void on_end() override {
    call_->body_complete();
    if (!call_->is_open()) return;
    if (const Status set = call_->set_deadline(timeout_); !set) return call_->fail(set.error());
    std::unique_ptr<google::protobuf::Message> request{method_.request().New()};
    if (const Status parsed = parse_json(body_, *request); !parsed) {
      return call_->fail(parsed.error());
    }
    const std::string message = request->SerializeAsString();
    if (message.size() > context_.message_bytes_max) return refuse_size(message.size());
    dispatch(method_, context_.services, call_, message);
  }

  void on_writable() override { call_->writable(); }
  void on_abandoned() override { call_->withdraw_proposal(); }
  void on_cancelled() override { call_->gone(); }
  void on_held(bool is_held) override {
    if (!call_->is_open()) return;
    is_held ? call_->body_complete() : call_->set_body_deadline(context_.body_timeout);
  }

 private:
  void refuse_size(std::size_t size) {
    call_->fail({Code::resource_exhausted, "grpc: received message larger than max (" +
                                               std::to_string(size) + " vs. " +
                                               std::to_string(context_.message_bytes_max) + ")"});
  }

  const GrpcContext& context_;
  const Method& method_;
  boost::intrusive_ptr<UnaryCall> call_;
  std::string timeout_;  // the header Grpc-Timeout; empty: none
  std::string body_;
  net::Charge input_{net::Use::input};
};

}  // namespace

bool is_gateway_root(std::string_view path) {
  return path == kPrefixes.front();
}

bool is_gateway_path(std::string_view path) {
  return !below_prefix(path).empty();
}

const Route* find_gateway_route(const MethodTable& methods, std::string_view path) {
  return methods.find_http(below_prefix(path));
}

net::ResponderPtr open_gateway(const GrpcContext& context, const net::RequestHead& head,
                               net::ExchangePtr exchange) {
  const Route* route = find_gateway_route(context.methods, head.path);
  if (route == nullptr) return http::open_text_handler(std::move(exchange), 404, "Not Found\n");
  if (head.method != "POST") {
    const bool has_download = below_prefix(head.path) == kSnapshotMethod;
    return http::open_wrong_method(std::move(exchange), has_download ? "GET, POST" : "POST");
  }
  if (route->method.kind != MethodKind::unary) {
    return open_gateway_stream(context, *route, head, std::move(exchange));
  }
  return new GatewayResponder{context, *route, head, exchange};
}

}  // namespace quorate::v3
