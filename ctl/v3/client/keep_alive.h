// Keeps leases from expiring.
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <string>

#include "ctl/shell/io/boot_clock.h"
#include "ctl/v3/client/lasting_stream.h"

namespace quorate::ctl::v3 {

// The number of renewals in one TTL. An outage may begin just when a renewal is due, so more
// renewals leave more of the TTL for the outage.
enum class Renewals : std::uint8_t { usual = 3, frequent = 10 };

// Renews the lease at regular intervals. If a response is late, it also asks the other endpoints,
// and reconnects without backoff. Thread: the client's loop.
class KeepAlive {
 public:
  // Called from the loop.
  struct Events {
    // The lease does not expire until its TTL after `sent`. The response may have taken any time.
    Callback<void(const pb::LeaseKeepAliveResponse&, BootTime sent)> renewed;
    // The lease is gone, the server refuses to renew it, or no response came for a whole TTL. In
    // the last two cases, the attempts go on, so that `renewed` may follow. A refusal after a
    // whole TTL ends them.
    Callback<void(const Error&)> failed;
  };

  // `client` must outlive this object. `ttl` is 0 if it is not known yet.
  KeepAlive(Client& client, std::int64_t lease, std::chrono::seconds ttl, Events events,
            Renewals renewals = Renewals::usual);

 private:
  struct Stream {
    std::optional<ReconnectingStream> call;
    std::optional<BootTime> sent;  // of the one request that awaits its response
  };

  void open();
  void open_spare_later();
  void reconnect_later();
  void ask(Stream& stream);
  void on_message(Stream& stream, const std::string& bytes);
  void expect_response_within(std::chrono::nanoseconds time);
  void end(Error error);

  Client& client_;
  const std::int64_t lease_;
  const Renewals renewals_;
  std::chrono::nanoseconds ttl_;
  Events events_;
  Timer next_;
  Timer spare_;
  Timer reconnect_;
  Timer no_response_;
  std::list<Stream> streams_;  // the first to respond stays
};

// For an error of KeepAlive: true if the server has said that the lease expired or was revoked.
[[nodiscard]] bool is_lease_gone(const Error& error);
// For its other errors: "cannot renew lease ID: REASON".
[[nodiscard]] std::string renewal_error_text(std::int64_t lease, const Error& error);
[[nodiscard]] Error no_renewal_response();

// Renews the lease once. Error if it does not exist: "etcdserver: requested lease not found".
Result<pb::LeaseKeepAliveResponse> keep_alive_once(Client& client, std::int64_t lease,
                                                   Deadline deadline = {});

}  // namespace quorate::ctl::v3
