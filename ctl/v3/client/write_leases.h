// The leases that are granted for one write, so that its keys get a time to live.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// Parses seconds, or a duration such as 1h30m, which is rounded up to seconds. The error lacks its
// subject: "needs a positive time such as ...".
Result<std::int64_t> parse_ttl(const std::string& text);

// True if a write that failed in this way may have taken effect, or may still do so.
[[nodiscard]] bool is_outcome_unknown(const Error& error);

class WriteLeases {
 public:
  // `client` must outlive this object. `timeout` limits each call.
  WriteLeases(Client& client, std::chrono::nanoseconds timeout)
      : client_{client}, timeout_{timeout} {}

  // Grants one lease for each different time to live.
  Result<std::int64_t> lease_for(std::int64_t ttl_seconds);
  // Grants the leases for later calls of lease_for() in one round trip.
  Status grant(const std::set<std::int64_t>& ttls);
  // Call only if the write has certainly failed: revoking a lease deletes its keys. A lease that
  // cannot be revoked expires by itself.
  void revoke();

 private:
  Client& client_;
  const std::chrono::nanoseconds timeout_;
  std::map<std::int64_t, std::int64_t> ids_;  // by time to live
};

}  // namespace quorate::ctl::v3
