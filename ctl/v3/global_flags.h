// The flags every command takes.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "ctl/v3/output/output_flags.h"

namespace quorate::ctl::v3 {

struct GlobalFlags {
  std::string context;
  std::vector<std::string> endpoints{"127.0.0.1:2379"};
  bool debug = false;
  OutputFlags output;
  std::chrono::nanoseconds dial_timeout = std::chrono::seconds{2};
  std::chrono::nanoseconds command_timeout = std::chrono::seconds{5};
  std::chrono::nanoseconds keepalive_time = std::chrono::seconds{2};
  std::chrono::nanoseconds keepalive_timeout = std::chrono::seconds{6};
  std::int64_t max_request_bytes = 0;
  std::int64_t max_recv_bytes = 0;
  bool insecure_transport = true;
  bool insecure_discovery = true;
  bool insecure_skip_tls_verify = false;
  std::string cert;
  std::string key;
  std::string cacert;
  std::string auth_jwt_token;
  std::string user;
  std::string password;
  std::string password_file;
  std::string discovery_srv;
  std::string discovery_srv_name;

  // This object must outlive `flags`.
  void declare(FlagSet& flags);
  // The most text that a command reads for one request. It allows for escapes and comments.
  [[nodiscard]] std::size_t input_bytes_max() const;
};

}  // namespace quorate::ctl::v3
