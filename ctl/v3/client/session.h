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
  static Result<std::unique_ptr<Session>> begin(Client& client, std::int64_t ttl_seconds,
                                                Deadline deadline,
                                                Renewals renewals = Renewals::usual);

  [[nodiscard]] std::int64_t lease() const { return lease_; }
  [[nodiscard]] std::chrono::nanoseconds ttl() const { return ttl_; }  // as granted
  // The earliest time at which the lease can expire: one TTL after the last acknowledged request
  // was sent. A leader change only postpones it, because a new leader restarts the whole TTL
  // (etcd's lessor.Promote, our ExpiryTracker::promote).
  [[nodiscard]] BootTime expiry() const { return expiry_; }
  [[nodiscard]] bool may_have_expired() const { return BootClock::now() >= expiry_; }
  // Why the lease is not being renewed; see KeepAlive. A renewal clears the error.
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }

  // Runs the loop until `done` returns true. Also calls `done` when the expiry passes.
  void run_until(const std::function<bool()>& done) const;

 private:
  Session(Client& client, const pb::LeaseGrantResponse& grant, BootTime sent, Renewals renewals);

  EventLoop& loop_;
  const std::int64_t lease_;
  const std::chrono::seconds ttl_;
  BootTime expiry_;
  std::optional<Error> error_;
  KeepAlive keep_alive_;
};

// Lets a write that is safe to repeat outlast a leader change. Thread: the client's loop.
class Retries {
 public:
  explicit Retries(Client& client) : client_{client} {}

  // True, after a pause, if the call has failed and should be repeated.
  template <class Response>
  [[nodiscard]] bool allow(const Result<Response>& result) {
    return !result && pause_after(result.error());
  }

 private:
  bool pause_after(const Error& error);

  Client& client_;
  const EventLoop::Instant began_ = std::chrono::steady_clock::now();
};

}  // namespace quorate::ctl::v3
