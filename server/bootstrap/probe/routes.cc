#include "server/bootstrap/probe/routes.h"

#include <string>
#include <utility>

#include "server/http/sender.h"
#include "server/http/text_handler.h"

namespace quorate::bootstrap {
namespace {

constexpr net::HeaderLine kJsonType{"content-type", "application/json"};

Address address_in(const Report& report) {
  const auto* const waiting = std::get_if<Waiting>(&report.state);
  return {report.process, waiting != nullptr ? waiting->machine.peer_urls.at(0)
                                             : std::get<Running>(report.state).peer_urls.at(0)};
}

}  // namespace

Routes::Routes(Side side, http::Policy policy, std::function<Report()> report,
               net::Application& others)
    : side_{side}, policy_{std::move(policy)}, report_{std::move(report)}, others_{others} {
  policy_.origins.clear();
}

net::ResponderPtr Routes::open(const net::RequestHead& head, net::ExchangePtr exchange) {
  if (side_ == Side::clients && head.path != kAddressPath) {
    return others_.open(head, std::move(exchange));
  }
  const http::Sender sender = http::sender_of(head, policy_);
  if (sender == http::Sender::program || head.path == "/version" || head.path == "/livez") {
    return route(head, std::move(exchange));
  }
  exchange = http::with_protective_headers(std::move(exchange));
  if (!http::is_refused(sender)) return route(head, std::move(exchange));
  std::string_view reason;
  if (sender == http::Sender::other_site) reason = "this route is for members, not for web pages";
  return http::open_text_handler(std::move(exchange), 403,
                                 http::report_refusal(head, sender, policy_, reason) + "\n");
}

net::ResponderPtr Routes::route(const net::RequestHead& head, net::ExchangePtr exchange) {
  const bool wants_report = side_ == Side::peers && head.path == kReportPath;
  if (!wants_report && head.path != kAddressPath) return others_.open(head, std::move(exchange));
  if (head.method != "GET") return http::open_wrong_method(std::move(exchange), "GET");
  if (side_ == Side::peers && !wants_report) {
    return http::open_text_handler(std::move(exchange), 400,
                                   "this is a peer URL, but --join takes client URLs\n");
  }
  const Report report = report_();
  return http::open_handler(std::move(exchange), 200, {kJsonType},
                            wants_report ? to_json(report) : to_json(address_in(report)));
}

net::ResponderPtr NoMemberYet::open(const net::RequestHead& head, net::ExchangePtr exchange) {
  if (head.path == "/livez") return http::open_text_handler(std::move(exchange), 200, "ok\n");
  return http::open_text_handler(std::move(exchange), 503,
                                 "this machine is no member yet; the server log says why\n");
}

}  // namespace quorate::bootstrap
