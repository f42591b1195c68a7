// Serves the probe's routes (wire.h), and the probes of a machine that has not started yet.
// Thread: main.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "server/bootstrap/probe/wire.h"
#include "server/http/policy.h"
#include "server/net/http.h"

namespace quorate::bootstrap {

enum class Side : std::uint8_t { clients, peers };

// Passes all other requests on. `others` must outlive this object.
//
// It keeps pages of other sites from its own routes, and from the whole peer port. --cors does not
// open these, because they are for machines, and the peer port bypasses authentication.
class Routes final : public net::Application {
 public:
  Routes(Side side, http::Policy policy, std::function<Report()> report, net::Application& others);

  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;
  [[nodiscard]] const std::shared_ptr<net::Account>& account() override {
    return others_.account();
  }
  [[nodiscard]] std::unique_ptr<Application> make_shortcut(const net::Shortcut& place) override {
    return others_.make_shortcut(place);
  }

 private:
  net::ResponderPtr route(const net::RequestHead& head, net::ExchangePtr exchange);

  Side side_;
  http::Policy policy_;
  std::function<Report()> report_;
  net::Application& others_;
};

// /livez passes. Every other request gets 503, which gRPC clients read as "unavailable".
class NoMemberYet final : public net::Application {
 public:
  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;
};

}  // namespace quorate::bootstrap
