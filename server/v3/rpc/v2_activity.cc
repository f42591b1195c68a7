#include "server/v3/rpc/v2_activity.h"

#include <string>
#include <string_view>
#include <utility>

#include "server/http/forwarding_exchange.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

// A client may send any word as the method, but the names of the counters must be few.
std::string_view v2_method_name(std::string_view method) {
  if (method == "PUT") return "v2 PUT";
  if (method == "POST") return "v2 POST";
  if (method == "DELETE") return "v2 DELETE";
  return "v2 GET";
}

// "/v2/keys/app/" for the key /app/port, which keeps it apart from a key of v3. Empty for a call
// that is not about keys.
std::string v2_prefix_of(std::string_view path) {
  constexpr std::string_view kKeys = "/v2/keys";
  if (!path.starts_with(kKeys)) return {};
  return std::string{kKeys}.append(inspect::counted_prefix(path.substr(kKeys.size())));
}

// A call counts when its response begins.
class CountedExchange final : public http::ForwardingExchange, public http::CountedCall {
 public:
  CountedExchange(Services& services, const net::RequestHead& head, net::ExchangePtr exchange)
      : ForwardingExchange{std::move(exchange)},
        services_{services},
        method_{v2_method_name(head.method)},
        prefix_{v2_prefix_of(head.path)},
        address_{head.peer->address},
        target_bytes_{head.path.size() + head.query.size()} {}

  void respond(int status, const net::HeaderLines& headers, std::string body) override {
    count_call(status, body.size());
    ForwardingExchange::respond(status, headers, std::move(body));
  }
  void begin(int status, const net::HeaderLines& headers) override {
    count_call(status, 0);
    ForwardingExchange::begin(status, headers);
  }
  void write(std::string chunk) override {
    if (Inspection::Activity* const activity = wanted_activity(services_)) {
      activity->clients.add(client_name(user, address_), {.read_bytes = chunk.size()},
                            activity->now);
    }
    ForwardingExchange::write(std::move(chunk));
  }

 private:
  void count_call(int status, std::size_t response_bytes) {
    Inspection& inspection = *services_.inspection;
    // As in v3, a missing key and a false comparison are not failures.
    const bool is_success = status < 400 || status == 404 || status == 412;
    inspection.v2_requests[method_].times[is_success ? 1 : 0].add(inspection.clock().now() -
                                                                  begun_);
    Inspection::Activity* const activity = wanted_activity(services_);
    if (activity == nullptr) return;
    const auto use = method_ == "v2 GET" ? inspect::Use::read : inspect::Use::write;
    if (!prefix_.empty()) activity->prefixes.add(prefix_, inspect::load_of(use), activity->now);
    activity->clients.add(client_name(user, address_),
                          inspect::load_of(use, target_bytes_ + body_bytes, response_bytes),
                          activity->now);
  }

  Services& services_;
  const std::string_view method_;
  const std::string prefix_;
  const std::string address_;
  const std::size_t target_bytes_;
  const Clock::Steady begun_ = services_.inspection->clock().now();
};

}  // namespace

http::CountedCall* count_v2_call(Services& services, const net::RequestHead& head,
                                 net::ExchangePtr& exchange) {
  if (services.inspection == nullptr) return nullptr;
  auto& until = services.inspection->counts_v2_until;
  if (until && services.inspection->clock().now() > *until) until.reset();
  if (!until) return nullptr;
  auto* const counted = new CountedExchange{services, head, std::move(exchange)};
  exchange = counted;
  return counted;
}

}  // namespace quorate::v3
