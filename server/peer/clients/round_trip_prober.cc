#include "server/peer/clients/round_trip_prober.h"

#include <algorithm>

#include "common/json/reader.h"
#include "common/text/hex.h"
#include "common/text/rfc3339.h"

namespace quorate::peer {
namespace {

constexpr std::chrono::seconds kDriftMax{1};
// The difference of any two times need not fit into a count of nanoseconds.
constexpr std::chrono::years kDriftShownMax{100};

// {"OK":true,"Now":"2026-11-22T21:49:26.036274678Z"}
Result<Clock::Wall> time_of(std::string_view response) {
  const auto now = json::Value::parse(response)["Now"].as<std::string>();
  if (!now) return Error{Code::unavailable, "malformed response"};
  return parse_rfc3339(*now);
}

}  // namespace

RoundTripProber::RoundTripProber(const Context& context, MemberId peer, Addresses& addresses)
    : context_{context}, peer_{peer}, addresses_{addresses}, timer_{context.loop} {
  timer_.set(context_.options.probe_interval, [this] { probe(); });
}

void RoundTripProber::probe() {
  timer_.set(context_.options.probe_interval, [this] { probe(); });
  const auto client = addresses_.pick();
  if (client == nullptr) return;
  const auto begun = std::chrono::steady_clock::now();
  fetch_.emplace(context_.loop, *client, http::Request{.target = "/raft/probing"},
                 http::Fetch::Limits{context_.options.probe_interval, 64 * 1024},
                 [this, client, begun](const Result<http::Response>& response) {
                   addresses_.request_ended(client, response);
                   responded(begun, response);
                 });
}

void RoundTripProber::responded(EventLoop::Instant begun, const Result<http::Response>& response) {
  if (response && response->head.status == 200) {
    round_trip_ = std::chrono::steady_clock::now() - begun;
    context_.metrics.peer_round_trip_time.with({to_hex(peer_)}).observe(*round_trip_);
    was_said_ = false;
    return compare_clocks(response->body);
  }
  round_trip_.reset();
  if (std::exchange(was_said_, true)) return;
  const std::string why =
      response ? "status " + std::to_string(response->head.status) : response.error().message;
  context_.log.warn("prober detected unhealthy status",
                    {{"remote-peer-id", to_hex(peer_)}, {"error", why}});
}

void RoundTripProber::compare_clocks(std::string_view response) {
  const auto theirs = time_of(response);
  if (!theirs) return;
  const Clock::Wall ours = context_.clock.wall();
  const Clock::Wall near =
      std::clamp<Clock::Wall>(*theirs, ours - kDriftShownMax, ours + kDriftShownMax);
  const std::chrono::nanoseconds drift = ours - near - *round_trip_ / 2;
  const bool is_high = std::chrono::abs(drift) > kDriftMax;
  if (is_high && !is_drift_said_) {
    context_.log.warn(
        "prober found high clock drift",
        {{"remote-peer-id", to_hex(peer_)}, {"clock-drift", drift}, {"rtt", *round_trip_}});
  }
  is_drift_said_ = is_high;
}

}  // namespace quorate::peer
