// The plain HTTP endpoints of the client port: /version, /health, /livez, /readyz, /metrics,
// /debug/vars.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "server/net/http.h"
#include "server/v3/rpc/services.h"

namespace quorate::metrics {
struct Server;
}

namespace quorate::v3 {

enum class ContentCoding : std::uint8_t { identity, gzip };

// The sources of data for the handlers that report on the process.
struct HandlerSources {
  // Makes the body of /metrics, on a thread of its own, and calls back on the loop.
  std::function<void(ContentCoding, std::function<void(std::string)>)> scrape;
  // Where checks of health are counted.
  metrics::Server& health;
  // The JSON of /debug/vars.
  std::function<std::string()> variables;
  // Asks the other voters, and calls back with the reason to hold a rolling update, or with an
  // empty text (server/membership/rollout.h). The default suits a member without peers.
  std::function<void(std::function<void(const std::string&)>)> check_peers =
      [](const std::function<void(const std::string&)>& done) { done({}); };
  // Opens the handlers of other folders, or returns null if none serves the path. May be unset.
  std::function<net::ResponderPtr(const net::RequestHead&, net::ExchangePtr)> more{};
};

// {"etcdserver":"3.7.5","etcdcluster":"3.7.0","storage":"3.7.0"}
// As with etcd, "storage" is missing if the reported release is older than 3.6.
[[nodiscard]] std::string version_body(const Services& services);

// True for /metrics and the probes, which a starting member serves too.
[[nodiscard]] bool is_monitor_path(std::string_view path);

// Null if the path is none of the endpoints listed above.
[[nodiscard]] net::ResponderPtr open_status_handler(Services& services,
                                                    const HandlerSources& sources,
                                                    const net::RequestHead& head,
                                                    net::ExchangePtr exchange);

}  // namespace quorate::v3
