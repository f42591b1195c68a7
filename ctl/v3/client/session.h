// A lease that is kept alive while the command runs. Its keys expire after the process has ended.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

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

  // Makes the call, and repeats it for a few seconds while the cluster is unavailable.
  template <class Request, class Response>
  Result<Response> call(rpc::Method<Request, Response> method, const Request& request,
                        Deadline deadline) {
    auto response = client_.call(method, request, deadline);
    while (!response && pause_after(response.error())) {
      response = client_.call(method, request, deadline);
    }
    return response;
  }

  // Like call(), but also sends the request again while a response is late: its member, or that
  // member's leader, may have frozen. The first response counts. The request must do no harm if it
  // is applied later. Ensures: nothing interrupts the client.
  template <class Request, class Response>
  Result<Response> call_hedged(rpc::Method<Request, Response> method, const Request& request,
                               Deadline deadline) {
    std::optional<Result<Response>> first;
    const auto take = [&](Result<Response> response) {
      if (!first && response.error().code != Code::unavailable) first = std::move(response);
    };
    std::vector<std::unique_ptr<client::Pending>> hedges;
    hedge_after(kFirstHedgePause, [&] {
      hedges.push_back(client_.core().start(method, request, {.deadline = deadline}, take));
    });
    client_.interrupt_when([&] { return first.has_value(); });
    auto response = call(method, request, deadline);
    client_.interrupt_when(nullptr);
    hedge_.cancel();
    return first ? std::move(*first) : std::move(response);
  }
  [[nodiscard]] bool has_repeated() const { return has_repeated_; }

 private:
  static constexpr std::chrono::seconds kFirstHedgePause{1};

  bool pause_after(const Error& error);
  void hedge_after(std::chrono::nanoseconds pause, const std::function<void()>& send);

  Client& client_;
  const EventLoop::Instant began_ = std::chrono::steady_clock::now();
  Timer hedge_{client_.loop()};
  bool has_repeated_ = false;
};

}  // namespace quorate::ctl::v3
