#include "ctl/v3/client/session.h"

#include <algorithm>

namespace quorate::ctl::v3 {
namespace {

// The loop's timers stop while the machine is suspended, so no wait for the expiry is longer.
constexpr std::chrono::nanoseconds kExpiryCheckInterval = std::chrono::milliseconds{500};

constexpr std::chrono::seconds kRetriesTime{3};  // an election takes two seconds by default
constexpr std::chrono::milliseconds kRetriesPause{100};

}  // namespace

Result<std::unique_ptr<Session>> Session::begin(Client& client, std::int64_t ttl_seconds,
                                                Deadline deadline, Renewals renewals) {
  pb::LeaseGrantRequest request;
  request.set_ttl(ttl_seconds > 0 ? ttl_seconds : kTtlSecondsDefault);
  const BootTime sent = BootClock::now();
  // A lease of a failed attempt has no key, and expires.
  const auto granted = Retries{client}.call(rpc::kLeaseGrant, request, deadline);
  if (!granted) return granted.error();
  return std::unique_ptr<Session>{new Session{client, *granted, sent, renewals}};
}

Session::Session(Client& client, const pb::LeaseGrantResponse& grant, BootTime sent,
                 Renewals renewals)
    : loop_{client.loop()},
      lease_{grant.id()},
      ttl_{grant.ttl()},
      expiry_{sent + ttl_},
      keep_alive_{client,
                  lease_,
                  ttl_,
                  {.renewed =
                       [this](const pb::LeaseKeepAliveResponse& response, BootTime asked) {
                         expiry_ = asked + std::chrono::seconds{response.ttl()};
                         error_.reset();
                       },
                   .failed =
                       [this](const Error& error) {
                         // A refusal says more than the timeout that follows it.
                         if (!error_ || error != no_renewal_response()) error_ = error;
                       }},
                  renewals} {}

void Session::run_until(const std::function<bool()>& done) const {
  for (;;) {
    const auto left = expiry_ - BootClock::now();
    const auto time =
        left.count() > 0 ? std::min(left, kExpiryCheckInterval) : kExpiryCheckInterval;
    if (loop_.run_until(done, std::chrono::steady_clock::now() + time)) return;
  }
}

bool Retries::pause_after(const Error& error) {
  const auto now = std::chrono::steady_clock::now();
  if (error.code != Code::unavailable || now - began_ >= kRetriesTime) return false;
  has_repeated_ = true;
  return !client_.loop().run_until([&] { return client_.is_interrupted(); }, now + kRetriesPause);
}

void Retries::hedge_after(std::chrono::nanoseconds pause, const std::function<void()>& send) {
  hedge_.set(pause, [this, pause, send] {
    has_repeated_ = true;
    send();
    hedge_after(2 * pause, send);
  });
}

}  // namespace quorate::ctl::v3
