// A lease that is kept alive while the command runs. Its keys expire after the process has ended.
#pragma once

#include <cstdint>
#include <memory>

#include "ctl/v3/client/keep_alive.h"

namespace quorate::ctl::v3 {

// As in etcdctl, the lease is not revoked at the end, but left to expire.
// Thread: the client's loop.
class Session {
 public:
  static constexpr std::int64_t kTtlSecondsDefault = 60;

  // Grants a lease. A TTL of 0 or less means the default. `client` must outlive the session.
  static Result<std::unique_ptr<Session>> begin(Client& client, std::int64_t ttl_seconds);

  [[nodiscard]] std::int64_t lease() const { return lease_; }
  [[nodiscard]] bool is_lost() const { return is_lost_; }

 private:
  Session(Client& client, std::int64_t lease);

  const std::int64_t lease_;
  bool is_lost_ = false;
  KeepAlive keep_alive_;
};

}  // namespace quorate::ctl::v3
