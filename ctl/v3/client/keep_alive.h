// Keeps leases from expiring.
#pragma once

#include <cstdint>
#include <optional>

#include "ctl/v3/client/lasting_stream.h"

namespace quorate::ctl::v3 {

// Renews the lease whenever a third of its TTL has passed. Thread: the client's loop.
class KeepAlive {
 public:
  // Called from the loop. `lost` is the last event and may destroy the object. It means that the
  // lease has expired or was revoked, or that no response came for a whole TTL.
  struct Events {
    Callback<void(const pb::LeaseKeepAliveResponse&)> renewed;  // may be empty
    Callback<void()> lost;
  };

  // `client` must outlive this object.
  KeepAlive(Client& client, std::int64_t lease, Events events);

 private:
  void ask();
  void on_message(const std::string& bytes);
  void lose();

  const std::int64_t lease_;
  Events events_;
  Timer next_;
  Timer end_;
  std::optional<ReconnectingStream> stream_;  // none once the lease is lost
};

// Renews the lease once. Error if it does not exist: "etcdserver: requested lease not found".
Result<pb::LeaseKeepAliveResponse> keep_alive_once(Client& client, std::int64_t lease);

}  // namespace quorate::ctl::v3
