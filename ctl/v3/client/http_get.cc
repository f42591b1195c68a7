#include "ctl/v3/client/http_get.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <fmt/format.h>

#include "common/etcd_error.h"
#include "common/grpc/endpoint.h"
#include "common/grpc/status.h"

namespace quorate::ctl::v3 {

void ask_page(client::Round& round, const ClientConfig& config, const std::string& endpoint,
              std::string target, Callback<void(Result<http::Response>)> done, dial::TlsHooks hooks,
              http::Headers headers) {
  const grpc::Endpoint to = grpc::parse_endpoint(endpoint);
  round.send({{to.host, to.port, to.path},
              to.authority,
              to.server_name,
              grpc::wants_tls({endpoint}, config.wants_tls)},
             {.tls = [config] { return config.tls_context(); },
              .tls_hooks = std::move(hooks),
              .connect_timeout = std::chrono::years{1}},  // the round keeps the time
             {.target = std::move(target), .headers = std::move(headers)}, std::move(done));
}

Result<std::string> http_get(EventLoop& loop, const ClientConfig& config,
                             const std::string& endpoint, std::string target,
                             std::chrono::nanoseconds timeout) {
  Result<http::Response> response = Error{};
  client::Round round{loop, timeout};
  ask_page(round, config, endpoint, std::move(target),
           [&](Result<http::Response> result) { response = std::move(result); });
  round.wait();
  if (!response) {
    const bool is_late = response.error().code == Code::deadline_exceeded;
    return is_late ? etcd_error::kDeadlineExceeded() : response.error();
  }
  const int status = response->head.status;
  if (status == 200) return std::move(response->body);
  return Error{Code::unavailable, fmt::format("the server responded with HTTP/1.1 {} {}", status,
                                              grpc::http_status_text(status))};
}

std::string connected_endpoint(const Client& client) {
  const auto errors = client.channel().connection_errors();
  for (const std::string& endpoint : client.config().endpoints) {
    if (std::ranges::count(errors, endpoint, &grpc::Channel::CallError::endpoint) == 0)
      return endpoint;
  }
  return client.config().endpoints.front();
}

double metric_value(const std::string& page, const std::string& name) {
  const std::string start = '\n' + name + ' ';
  const auto at = ('\n' + page).find(start);
  if (at == std::string::npos) return 0;
  return std::strtod(page.c_str() + at + start.size() - 1, nullptr);
}

}  // namespace quorate::ctl::v3
