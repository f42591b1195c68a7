// The command line of `quorate gateway start`.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace quorate::cli {
class Command;
}  // namespace quorate::cli

namespace quorate::config {

struct GatewayConfig {
  std::string listen_address = "127.0.0.1:23790";
  std::vector<std::string> endpoints{"127.0.0.1:2379"};
  std::string srv;       // --discovery-srv, a DNS domain
  std::string srv_name;  // --discovery-srv-name
  bool insecure_discovery = false;
  std::string trusted_ca_file;
  std::chrono::nanoseconds retry_delay = std::chrono::minutes{1};

  // True if the certificates of the endpoints from the DNS are checked.
  [[nodiscard]] bool verifies() const {
    return !srv.empty() && !insecure_discovery && !trusted_ca_file.empty();
  }
};

// The command and its flags, which write into `to`. `to` must outlive the command.
[[nodiscard]] std::unique_ptr<cli::Command> gateway_start_command(GatewayConfig& to);

// Nothing if `args` (args[0] is the program) do not name the gateway. Throws ConfigError for its
// help, for a bad command line, and for `grpc-proxy`, which is etcd's only other command.
[[nodiscard]] std::optional<GatewayConfig> read_gateway_command(
    const std::vector<std::string>& args);

}  // namespace quorate::config
