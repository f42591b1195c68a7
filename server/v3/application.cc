#include "server/v3/application.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/text/clean_path.h"
#include "common/text/url_escape.h"
#include "server/http/redirect.h"
#include "server/http/sender.h"
#include "server/http/text_handler.h"
#include "server/net/websocket/websocket.h"
#include "server/ui/console.h"
#include "server/v3/direct/direct_reads.h"
#include "server/v3/gateway/gateway_call.h"
#include "server/v3/gateway/gateway_reply.h"
#include "server/v3/gateway/gateway_websocket.h"
#include "server/v3/handlers/handlers.h"
#include "server/v3/plain/login.h"
#include "server/v3/plain/routes.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

// Without TLS, HTTP/2 means gRPC. With TLS, and under /kv/, any client may use HTTP/2, so the
// content type decides.
bool is_grpc(const net::RequestHead& head) {
  if (head.version != net::HttpVersion::http2) return false;
  if (!head.peer->is_tls && !plain::is_route(head)) return true;
  return head.headers->find("content-type").find("application/grpc") != std::string_view::npos;
}

// The requests that carry values into the Raft log.
bool is_write(const net::RequestHead& head) {
  const std::string_view path = head.path;
  if (head.method == "PUT") return plain::is_route(path) || path.starts_with("/v2/keys");
  return head.method == "POST" &&
         (path == "/etcdserverpb.KV/Put" || path == "/etcdserverpb.KV/Txn" ||
          path.starts_with("/v2/keys") ||
          (is_gateway_path(path) && (path.ends_with("/kv/put") || path.ends_with("/kv/txn"))));
}

// A valid token or certificate gives its connection precedence before the body has arrived.
void note_credentials(const Services& services, const net::RequestHead& head, net::Holder& holder) {
  if (!services.replica.access().is_on() || holder.is_authenticated()) return;
  const auto who = caller_of(services, is_grpc(head)           ? grpc_context_of(head)
                                       : plain::is_route(head) ? plain::call_context_of(head)
                                                               : gateway_context(head));
  if (who && !who->is_nobody()) holder.set_authenticated(who->username);
}

// The console can tell why a member does not get ready.
bool is_served_while_starting(std::string_view path) {
  return is_monitor_path(path) || ui::is_console_path(path);
}

void audit_refusal(const Services& services, const net::RequestHead& head, std::string_view why) {
  if (services.auditor == nullptr) return;
  CallContext caller = gateway_context(head);
  if (plain::is_route(head)) caller.way = "kv";
  if (head.path.starts_with("/v2/")) caller.way = "v2";
  services.auditor->refused(caller, {.operation = "request", .path = head.path, .error = why});
}

net::ResponderPtr open_misdirected(net::ExchangePtr exchange, std::string_view authority) {
  const std::string host{http::host_of(authority)};
  return http::open_text_handler(
      std::move(exchange), 421,
      "This server does not accept the host name \"" + host +
          "\" without TLS. That keeps web pages from reaching it by DNS rebinding.\n"
          "Connect with https, or add the name to the server's --host-whitelist.\n");
}

// Every page may read these.
bool is_public(std::string_view path) {
  return path == "/version" || is_monitor_path(path);
}

// Returns null if the sender is served.
net::ResponderPtr refuse_page(const Services& services, const http::Policy& policy,
                              const net::RequestHead& head, http::Sender sender,
                              const net::ExchangePtr& exchange) {
  if (!http::is_refused(sender) || policy.allows_all_origins()) return nullptr;
  const std::string why = http::report_refusal(head, sender, policy);
  audit_refusal(services, head, why);
  return http::open_text_handler(exchange, 403, why + "\n");
}

}  // namespace

net::ResponderPtr Application::open(const net::RequestHead& head, net::ExchangePtr exchange) {
  if (must_wait(head)) return early_.hold(head, std::move(exchange));
  return open_now(head, std::move(exchange));
}

std::unique_ptr<net::Application> Application::make_shortcut(const net::Shortcut& place) {
  return std::make_unique<DirectReads>(context_, place);
}

// The admitted writes take at most half of the backlog, so they cannot flood the backend. Even a
// slow member must commit them within the request timeout, which does not run at the gate.
http::WriteGate::Limits Application::gate_limits() const {
  const std::size_t backlog = context_.services.replica.config().unflushed_bytes_max;
  constexpr std::size_t kAdmittedBytesMax = std::size_t{32} << 20;
  const std::size_t budget = context_.services.budget.bytes_max();
  return {.admitted_bytes = std::min({budget / 8, backlog / 2, kAdmittedBytesMax}),
          .unknown_bytes = context_.message_bytes_max,
          .timeout = context_.services.budget.timeout()};
}

bool Application::must_wait(const net::RequestHead& head) const {
  const Services& services = context_.services;
  if (services.phase != Phase::starting || services.lasting.is_ending()) return false;
  const auto needs_leader =
      head.headers->find(is_grpc(head) ? "hasleader" : "grpc-metadata-hasleader");
  if (needs_leader == "true" && !services.has_leader()) return false;  // it fails at once
  const Route* const route = is_grpc(head) ? context_.methods.find_grpc(head.path)
                                           : find_gateway_route(context_.methods, head.path);
  if (route != nullptr && is_overview(route->method)) return false;
  return !is_served_while_starting(head.path);
}

net::ResponderPtr Application::open_now(const net::RequestHead& head, net::ExchangePtr exchange) {
  note_credentials(context_.services, head, exchange->holder());
  if (!is_write(head)) return route(head, std::move(exchange));
  using Framing = http::WriteGate::Framing;
  net::ResponderPtr responder = route(head, exchange);
  return write_gate_.pace(head, is_grpc(head) ? Framing::grpc : Framing::http, std::move(exchange),
                          std::move(responder));
}

net::ResponderPtr Application::route(const net::RequestHead& head, net::ExchangePtr exchange) {
  if (is_grpc(head)) {
    // A call is a POST, so one from a page has an Origin.
    if (head.headers->has("origin")) {
      const http::Sender sender = http::sender_of(head, policy_);
      if (auto refusal = refuse_page(context_.services, policy_, head, sender, exchange)) {
        return refusal;
      }
    }
    return open_grpc(context_, head, std::move(exchange));
  }
  if (!head.peer->is_tls && !policy_.accepts_host(head.authority)) {
    audit_refusal(context_.services, head, "the request's host is not in --host-whitelist");
    return open_misdirected(std::move(exchange), head.authority);
  }
  // These routes have their own CORS headers and errors, and their paths must not be cleaned.
  if (plain::is_route(head)) {
    return plain::open_route(context_, policy_, head, std::move(exchange));
  }
  // "OPTIONS *" asks about the server, not about a resource, so it gets no CORS headers.
  if (head.path == "*") return open_http(head, std::move(exchange));
  const http::Sender sender = http::sender_of(head, policy_);
  if (sender != http::Sender::program && !is_public(head.path)) {
    // The console's files hold no data, and have their own headers. So a link from another site
    // opens the console, and the console can show why its calls are refused.
    if (ui::is_for_console(head)) return open_http(head, std::move(exchange));
    exchange = http::with_protective_headers(std::move(exchange));
    if (auto refusal = refuse_page(context_.services, policy_, head, sender, exchange)) {
      return refusal;
    }
    if (policy_.origins.empty()) return open_http(head, std::move(exchange));
  }
  return open_http(head, http::with_cors(std::move(exchange),
                                         policy_.allowed_origin(head.headers->find("origin"))));
}

net::ResponderPtr Application::open_http(const net::RequestHead& head, net::ExchangePtr exchange) {
  if (head.method == "OPTIONS") return http::open_handler(std::move(exchange), 200, {}, {});
  if (head.method == "CONNECT") {
    return http::open_text_handler(std::move(exchange), 404, "404 page not found\n");
  }
  const auto path = url_unescape(head.path, PlusSign::kept);
  if (!path) return http::open_text_handler(std::move(exchange), 400, "400 Bad Request");
  if (policy_.has_gateway && is_gateway_root(*path)) {
    return http::open_redirect(std::move(exchange), head, *path + "/");
  }
  if (!is_clean_path(*path)) {
    const std::string clean = clean_path(*path, TrailingSlash::kept);
    // The cleaned form of "//kv/a//b" would name another key.
    if (!plain::is_route(clean)) return http::open_redirect(std::move(exchange), head, clean);
    return http::open_text_handler(std::move(exchange), 404, "404 page not found\n");
  }
  net::RequestHead routed = head;
  routed.path = *path;
  if (policy_.has_gateway && is_gateway_path(*path)) {
    if (net::asks_for_websocket(head)) {
      return open_gateway_websocket(context_, websockets_, routed, std::move(exchange));
    }
    return open_gateway(context_, routed, std::move(exchange));
  }
  const Services& services = context_.services;
  if ((services.phase == Phase::starting || services.is_stopped) &&
      !is_served_while_starting(*path)) {
    const Error why = services.is_stopped ? etcd_error::kStopped() : still_starting();
    return http::open_text_handler(std::move(exchange), 503, why.message + "\n");
  }
  if (auto handler = open_status_handler(context_.services, handlers_, routed, exchange))
    return handler;
  if (auto handler = handlers_.more ? handlers_.more(routed, exchange) : nullptr) return handler;
  return http::open_text_handler(std::move(exchange), 404, "404 page not found\n");
}

}  // namespace quorate::v3
