// Serves --listen-metrics-urls: /metrics, /health, /livez and /readyz. Monitoring systems use these
// URLs, so that they need no client certificate.
#pragma once

#include "server/v3/handlers/handlers.h"

namespace quorate::v3 {

// Thread: main. Outlives the connections.
class MetricsHandlers final : public net::Application {
 public:
  MetricsHandlers(Services& services, const HandlerSources& sources)
      : services_{services}, sources_{sources} {}

  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;

 private:
  Services& services_;
  const HandlerSources& sources_;
};

}  // namespace quorate::v3
