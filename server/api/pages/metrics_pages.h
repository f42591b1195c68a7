// What --listen-metrics-urls serve: /metrics, /health, /livez and /readyz, for monitors that are no
// clients and have no certificate.
#pragma once

#include "server/api/pages/pages.h"

namespace quorate::api {

// Home: state thread. Outlives the connections.
class MetricsPages final : public net::Application {
 public:
  MetricsPages(Services& services, const PageSources& sources)
      : services_{services}, sources_{sources} {}

  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;

 private:
  Services& services_;
  const PageSources& sources_;
};

}  // namespace quorate::api
