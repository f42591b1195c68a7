// A discovery service, seen through one of etcd's two protocols.
//
//            v3 (--discovery-endpoints)                v2 (--discovery)
//   size     /_etcd/registry/TOKEN/_config/size        URL/_config/size
//   member   /_etcd/registry/TOKEN/members/ID          URL/ID
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>

#include "common/dial/tls.h"
#include "common/sys/event_loop.h"
#include "server/bootstrap/discovery/registry.h"
#include "server/config/cluster_config.h"

namespace quorate::discovery {

// Each method blocks, and runs the loop meanwhile. An error with the code `unavailable` may go away
// by itself; any other is final. Thread: the loop's thread.
class Service {
 public:
  virtual ~Service() = default;

  // A linearizable read: a stale one could hide that this member has registered before.
  virtual Result<Registry> read() = 0;
  // Succeeds also if the key exists.
  virtual Status enroll(const Registration& self) = 0;
  // Returns when the members may have changed since `revision`, or after `time`.
  virtual Status await_change(std::uint64_t revision, std::chrono::nanoseconds time) = 0;
};

[[nodiscard]] inline dial::TlsSettings tls_settings(const config::DiscoveryConfig& settings) {
  return {.cert_file = settings.cert_file,
          .key_file = settings.key_file,
          .ca_file = settings.ca_file,
          .server_name = {},
          .skip_verify = settings.insecure_skip_tls_verify};
}

// For a remote `url` without TLS, beside a password and TLS flags.
[[nodiscard]] inline Error tls_contradiction(const std::string& url) {
  return {Code::invalid_argument,
          "TLS flags are set, but the connection to " + url +
              " would have no TLS, so it gets no password. Use only https:// URLs, or remove the "
              "TLS flags of discovery, such as --discovery-cacert"};
}

// Neither connects yet. They fail on bad settings. The loop must outlive the service.
Result<std::unique_ptr<Service>> make_v2_service(EventLoop& loop,
                                                 const config::DiscoveryConfig& settings);
Result<std::unique_ptr<Service>> make_v3_service(EventLoop& loop,
                                                 const config::DiscoveryConfig& settings);

}  // namespace quorate::discovery
