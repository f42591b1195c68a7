#include "server/v3/gateway/gateway_reply.h"

#include <limits>
#include <memory>
#include <utility>

#include <google/protobuf/message.h>

#include "common/ensure.h"
#include "common/grpc/frame.h"
#include "common/grpc/status.h"
#include "common/json/gateway_error.h"
#include "common/json/message_json.h"
#include "common/parse_message.h"
#include "server/metrics/grpc_metrics.h"
#include "server/v3/rpc/inspection.h"

namespace quorate::v3 {
namespace {

Result<std::unique_ptr<google::protobuf::Message>> parse_response(const Method& method,
                                                                  std::string_view encoded) {
  std::unique_ptr<google::protobuf::Message> message{method.response().New()};
  if (parse_message(encoded, *message)) return message;
  return Error{Code::internal, "the response cannot be encoded"};
}

}  // namespace

// A header "Grpc-Metadata-NAME" becomes the metadata "name". "Authorization" is passed on as it is.
CallContext gateway_context(const net::RequestHead& head) {
  CallContext context;
  context.via = auth::Via::gateway;
  context.token = head.headers->find("grpc-metadata-token");
  if (context.token.empty()) context.token = head.headers->find("authorization");
  if (context.token.empty()) context.token = head.headers->find("grpc-metadata-authorization");
  context.needs_leader = head.headers->find("grpc-metadata-hasleader") == "true";
  context.auto_promote = head.headers->find("quorate-auto-promote") == "true" ||
                         head.headers->find("grpc-metadata-quorate-auto-promote") == "true";
  context.version = client_version_of(head.headers->find("grpc-metadata-client-api-version"));
  context.remote = head.peer->address;
  context.way = "gateway";
  context.unused_common_name = head.peer->common_name;
  return context;
}

Status append_response(const Method& method, std::string_view encoded, std::string& out) {
  const auto message = parse_response(method, encoded);
  if (!message) return message.error();
  append_json(**message, out);
  return {};
}

Result<std::string> to_json(const Method& method, Reply reply) {
  const std::size_t bytes = reply.size();
  const auto message = parse_response(method, reply.take_message());
  if (!message) return message.error();
  std::string json;
  json.reserve(bytes + bytes / 2);  // base64 takes four thirds
  append_json(**message, json);
  return json;
}

void for_each_message(const std::vector<std::string>& frames,
                      FunctionRef<bool(std::string_view)> take) {
  grpc::FrameSplitter splitter{std::numeric_limits<std::uint32_t>::max()};
  bool goes_on = true;
  for (const std::string& chunk : frames) {
    const Status fed = splitter.feed(
        chunk, [&](const grpc::Frame& frame) { goes_on = goes_on && take(frame.message); });
    ENSURE(fed);
  }
}

std::size_t bytes_in(const std::vector<std::string>& frames) {
  std::size_t bytes = 0;
  for (const std::string& chunk : frames) bytes += chunk.size();
  return bytes;
}

GatewayCall::GatewayCall(Services& services, const Route& route, net::ExchangePtr exchange,
                         CallContext context)
    : services_{services}, route_{route}, exchange_{std::move(exchange)} {
  context_ = std::move(context);
  route_.counters.started->add();
  route_.counters.msg_received->add();
}

Status GatewayCall::set_deadline(std::string_view timeout) {
  if (timeout.empty()) return {};
  const auto after = grpc::parse_timeout(timeout, kGatewayTimeoutDigitsMax);
  if (!after) return Error{Code::invalid_argument, "invalid grpc-timeout: " + std::string{timeout}};
  const auto too_late = [] { return etcd_error::kDeadlineExceeded(); };
  if (after->count() == 0) return {};  // etcd's gateway reads 0 as no limit
  if (*after < std::chrono::microseconds{1}) return too_late();
  context_.timeout = after;
  context_.timeout_begun = std::chrono::steady_clock::now();
  exchange_->timers().arm(deadline_, *after, [this, too_late] { end(too_late()); });
  return {};
}

void GatewayCall::set_body_deadline(std::chrono::nanoseconds after) {
  exchange_->timers().arm(body_deadline_, after, [this, after, mark = holder().upload_mark()] {
    if (holder().has_uploaded_since(mark)) return set_body_deadline(after);
    const CallPtr self{this};
    exchange_->respond(408, {{"content-type", "text/plain; charset=utf-8"}}, "408 Request Timeout");
    gone();
  });
}

void GatewayCall::gone() {
  const CallPtr self{this};
  const auto cancel = take_cancelled();
  close(client_gone());
  if (cancel) cancel();
  withdraw_proposal();
}

void GatewayCall::convert(std::size_t bytes, BuildText build, Callback<void(std::string)> write) {
  converted_bytes_ += bytes;
  conversions_.push_back({bytes, std::move(build), std::move(write)});
  if (conversions_.size() == 1 && !is_in_build_) convert_waiting();
}

// Returns once a conversion runs on the other thread, or none is left.
void GatewayCall::convert_waiting() {
  const boost::intrusive_ptr<GatewayCall> self{this};
  while (!conversions_.empty() && conversions_.front().build && is_open()) {
    Conversion& next = conversions_.front();
    is_in_build_ = true;
    build_text(services_, next.bytes, std::exchange(next.build, nullptr),
               [self](Result<std::string> text) { self->converted(std::move(text)); });
    is_in_build_ = false;
  }
}

void GatewayCall::converted(Result<std::string> text) {
  Conversion done = std::move(conversions_.front());
  conversions_.pop_front();
  converted_bytes_ -= done.bytes;
  if (!is_open()) return;
  text ? done.write(*std::move(text)) : end(text.error());
  if (is_in_build_) return;
  convert_waiting();
  if (is_open() && !is_backlogged()) notify_writable();
}

void GatewayCall::respond_error(const Error& error, std::string body) {
  net::HeaderLines lines{kGatewayJson};
  // Every 401 needs this header (RFC 9110 11.6.1). etcd's gateway puts the error message in it.
  if (error.code == Code::unauthenticated) lines.push_back({"www-authenticate", error.message});
  exchange_->respond(http_status_of(error.code), lines, std::move(body));
}

void GatewayCall::count_sent(std::size_t bytes) {
  if (stats != nullptr) stats->response_bytes = bytes;
  count_response(services_, route_.method, *this, bytes);
}

void GatewayCall::close(const Error& end) {
  if (std::exchange(is_closed_, true)) return;
  route_.counters.handled(end.code);
  if (stats != nullptr) stats->is_success = end.code == Code::ok;
  deadline_.disarm();
  body_deadline_.disarm();
  close_down(end);
}

}  // namespace quorate::v3
