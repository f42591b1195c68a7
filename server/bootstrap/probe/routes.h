// Serves the probe's routes (wire.h), and the probes of a machine that has not started yet.
// Thread: main.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "server/bootstrap/probe/wire.h"
#include "server/net/http.h"

namespace quorate::bootstrap {

enum class Side : std::uint8_t { clients, peers };

// Passes all other requests on. `others` must outlive this object.
class Routes final : public net::Application {
 public:
  Routes(Side side, std::function<Report()> report, net::Application& others);

  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;
  [[nodiscard]] const std::shared_ptr<net::Account>& account() override {
    return others_.account();
  }
  [[nodiscard]] std::unique_ptr<Application> make_shortcut(const net::Shortcut& place) override {
    return others_.make_shortcut(place);
  }

 private:
  Side side_;
  std::function<Report()> report_;
  net::Application& others_;
};

// /livez passes. Every other request gets 503, which gRPC clients read as "unavailable".
class NoMemberYet final : public net::Application {
 public:
  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;
};

}  // namespace quorate::bootstrap
