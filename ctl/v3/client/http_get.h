// One HTTP GET, such as for /metrics, on the port that also serves gRPC. It adds no login.
#pragma once

#include <chrono>
#include <string>

#include "common/client/round.h"
#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// Asks `endpoint` with the TLS settings of `config`.
void ask_page(client::Round& round, const ClientConfig& config, const std::string& endpoint,
              std::string target, Callback<void(Result<http::Response>)> done,
              dial::TlsHooks hooks = {}, http::Headers headers = {});

// Waits for the body of a response with status 200.
Result<std::string> http_get(EventLoop& loop, const ClientConfig& config,
                             const std::string& endpoint, std::string target,
                             std::chrono::nanoseconds timeout);

// The first endpoint that has not failed.
[[nodiscard]] std::string connected_endpoint(const Client& client);

// The value of a metric without labels in Prometheus' text form; 0 when it is not there.
[[nodiscard]] double metric_value(const std::string& page, const std::string& name);

}  // namespace quorate::ctl::v3
