#include "common/client/login_rule.h"

#include <algorithm>

#include "common/grpc/channel.h"
#include "common/grpc/endpoint.h"
#include "common/http/proxy.h"

namespace quorate::client {

bool is_local(const std::string& endpoint) {
  const grpc::Endpoint parsed = grpc::parse_endpoint(endpoint);
  if (parsed.is_unix()) return true;
  const bool is_ipv6 = parsed.host.find(':') != std::string::npos;
  const auto url =
      Url::parse("http://" + (is_ipv6 ? '[' + parsed.host + ']' : parsed.host) + ":80");
  return url && http::is_loopback(*url);
}

bool may_send_login(const std::string& url, const std::vector<std::string>& named,
                    bool is_tls_configured) {
  const auto uses_tls = [&](const std::string& endpoint) {
    return grpc::wants_tls({endpoint}, is_tls_configured);
  };
  return uses_tls(url) || std::ranges::count(named, url) > 0 ||
         (std::ranges::none_of(named, uses_tls) && (!is_tls_configured || is_local(url)));
}

}  // namespace quorate::client
