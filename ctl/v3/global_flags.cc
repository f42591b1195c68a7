#include "ctl/v3/global_flags.h"

#include <algorithm>

#include "ctl/contexts/selection.h"
#include "ctl/shell/io/terminal.h"

namespace quorate::ctl::v3 {

void GlobalFlags::declare(FlagSet& flags) {
  flags.add("context", context, contexts::kFlagHelp);
  flags.add("endpoints", endpoints, "client addresses of the cluster's members");
  flags.add("debug", debug, "print the settings in effect to stderr, without passwords");
  output.declare(flags);
  flags.add(
      "dial-timeout", dial_timeout,
      "timeout for logging in; also the delay before a warning that no endpoint is reachable");
  flags.add("command-timeout", command_timeout,
            "timeout for short-running commands, not counting the login");
  flags.add("keepalive-time", keepalive_time, "idle time after which a connection is pinged");
  flags.add("keepalive-timeout", keepalive_timeout,
            "time to wait for the response to a ping before closing the connection");
  flags.add("max-request-bytes", max_request_bytes, "largest request to send (0: 2 MiB)");
  flags.add("max-recv-bytes", max_recv_bytes, "largest response to accept (0: 2 GiB)");
  flags.add("insecure-transport", insecure_transport,
            "connect without TLS unless an endpoint's URL or another flag asks for TLS");
  flags.add("insecure-discovery", insecure_discovery,
            "also accept SRV records of endpoints without TLS");
  flags.add("insecure-skip-tls-verify", insecure_skip_tls_verify,
            "accept any certificate of the server (for tests only)");
  flags.add("cert", cert, "client certificate file (PEM)");
  flags.add("key", key, "private key file (PEM) for --cert");
  flags.add("cacert", cacert, "CA file (PEM) for verifying servers, instead of the system's CAs");
  flags.add("auth-jwt-token", auth_jwt_token, "JWT to authenticate with, instead of --user");
  flags.add("user", user, "user to log in as, name[:password]; asks for a missing password");
  flags.add("password", password, "password of --user; a colon in --user is then part of the name");
  flags.add("password-file", password_file, "file whose first line is the password of --user");
  flags.add("discovery-srv,d", discovery_srv,
            "domain whose SRV records list the cluster's endpoints");
  flags.add("discovery-srv-name", discovery_srv_name, "suffix of the service's name in DNS");
}

std::size_t GlobalFlags::input_bytes_max() const {
  const std::int64_t request_bytes = std::clamp<std::int64_t>(max_request_bytes, 0, INT32_MAX);
  return std::max(kInputBytesMax, 8 * static_cast<std::size_t>(request_bytes));
}

}  // namespace quorate::ctl::v3
