#include "server/v3/plain/routes.h"

#include <string>
#include <utility>

#include "server/http/sender.h"
#include "server/net/websocket/websocket.h"
#include "server/v3/gateway/gateway_call.h"
#include "server/v3/plain/operation.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3::plain {
namespace {

constexpr std::string_view kMethodNames = "GET, HEAD, PUT, DELETE, OPTIONS";

// Responds without a call. It reads the body first, because a client that is still sending may miss
// the response.
class Refusal final : public net::Responder {
 public:
  Refusal(Response response, Problem problem, std::size_t body_bytes_max)
      : response_{std::move(response)},
        problem_{std::move(problem)},
        body_bytes_max_{body_bytes_max} {
    response_.exchange()->limit_body_time();
  }

  void on_body(std::string_view bytes) override {
    body_bytes_ += bytes.size();
    if (body_bytes_ > body_bytes_max_ && response_.may_precede_body_end()) on_end();
  }
  void on_end() override {
    net::HeaderLines lines;
    if (problem_.status == 405) lines.push_back({"allow", kMethodNames});
    response_.refuse(problem_, std::move(lines));
  }
  void on_cancelled() override {}

 private:
  Response response_;
  Problem problem_;
  std::size_t body_bytes_max_;
  std::size_t body_bytes_ = 0;
};

// Responds to OPTIONS, which a browser sends without a login before most cross-origin requests.
class Preflight final : public net::Responder {
 public:
  explicit Preflight(Response response) : response_{std::move(response)} {
    response_.exchange()->limit_body_time();
  }

  void on_body(std::string_view /*bytes*/) override {}
  void on_end() override {
    response_.send(200,
                   {{"allow", kMethodNames},
                    {"access-control-allow-methods", kMethodNames},
                    {"access-control-allow-headers",
                     "authorization, content-type, if-match, if-none-match, last-event-id"},
                    {"access-control-max-age", "600"}},
                   {});
  }
  void on_cancelled() override {}

 private:
  Response response_;
};

bool is_snapshot_download(const net::RequestHead& head) {
  return head.method == "GET" && is_gateway_path(head.path) &&
         head.path.substr(head.path.find('/', 1)) == kSnapshotMethod &&
         !net::asks_for_websocket(head);
}

}  // namespace

bool is_route(const net::RequestHead& head) {
  return is_route(head.path) || is_snapshot_download(head);
}

net::ResponderPtr open_route(const GrpcContext& context, const http::Policy& policy,
                             const net::RequestHead& head, net::ExchangePtr exchange) {
  const http::Sender sender = http::sender_of(head, policy);
  Response response{std::move(exchange), head, sender};
  const auto refuse = [&](int status, std::string message) -> net::ResponderPtr {
    if (Auditor* const auditor = context.services.auditor; auditor != nullptr && status == 403) {
      auditor->refused(call_context_of(head),
                       {.operation = "request", .path = head.path, .error = message});
    }
    return new Refusal{
        std::move(response), {status, std::move(message)}, context.message_bytes_max};
  };
  const bool is_snapshot = is_snapshot_download(head);
  if (!policy.has_gateway) {
    if (is_snapshot)
      return refuse(404, "this server has disabled /v3/ with --enable-grpc-gateway=false");
    return refuse(404, "this server has disabled /kv/ with --enable-grpc-gateway=false");
  }
  // The "*" of --cors does not open these routes, to which a browser sends remembered credentials.
  // The console's route reads no key, and is open wherever the console's other calls are.
  const bool is_open = head.path == kDecodePath && policy.allows_all_origins();
  if (http::is_refused(sender) && !is_open) {
    return refuse(403, http::report_refusal(head, sender, policy));
  }
  if (head.path == kDecodePath) {
    if (head.method != "POST") return refuse(404, "this route is only for the console");
    Request request;
    request.action = Action::decode_body;
    request.shows_managed_fields = head.query.ends_with("managed_fields");
    request.is_for_diff = head.query.starts_with("diff");
    return open_operation({context, head, std::move(request), std::move(response)});
  }
  if (head.method == "OPTIONS") return new Preflight{std::move(response)};
  const auto verb = verb_of(head.method);
  if (!verb) {
    return refuse(405,
                  "/kv/ takes GET, HEAD, PUT and DELETE; store a value with "
                  "curl -X PUT --data-binary VALUE, or with curl -T FILE");
  }
  const auto coding = head.headers->find("content-encoding");
  if (!coding.empty() && coding != "identity") {
    return refuse(415, "the server stores the body as it is; send it without Content-Encoding");
  }
  auto request = is_snapshot ? parse_snapshot_request(head) : parse_request(*verb, head);
  if (!request) return refuse(400, request.error().message);
  return open_operation({context, head, *std::move(request), std::move(response)});
}

}  // namespace quorate::v3::plain
