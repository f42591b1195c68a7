// The plain HTTP endpoints of the client port: /version, /health, /livez, /readyz, /metrics,
// /debug/vars.
#pragma once

#include <functional>
#include <string>

#include "server/net/http.h"
#include "server/v3/rpc/services.h"

namespace quorate::metrics {
struct Server;
}

namespace quorate::v3 {

// Where pages about the process come from.
struct HandlerSources {
  // Makes the text of /metrics, on a thread of its own, and calls back on the loop.
  std::function<void(std::function<void(std::string)>)> scrape;
  // Where checks of health are counted.
  metrics::Server& health;
  // The JSON of /debug/vars.
  std::function<std::string()> variables;
  // Pages of other folders: null when a path is none of theirs. May be empty.
  std::function<net::ResponderPtr(const net::RequestHead&, net::ExchangePtr)> more{};
};

// {"etcdserver":"3.5.30","etcdcluster":"3.5.0"}
[[nodiscard]] std::string version_body(const Services& services);

// True for /metrics and the probes, which a starting member serves too.
[[nodiscard]] bool is_monitor_path(std::string_view path);

// Null when the path is none of these.
[[nodiscard]] net::ResponderPtr open_status_handler(Services& services,
                                                    const HandlerSources& sources,
                                                    const net::RequestHead& head,
                                                    net::ExchangePtr exchange);

}  // namespace quorate::v3
