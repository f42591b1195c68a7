#include "server/wiring/health_poll.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string_view>
#include <utility>

#include "common/lag.h"
#include "common/text/hex.h"
#include "server/v3/handlers/peer_handlers.h"
#include "server/v3/services/inspect/condition.h"

namespace quorate {
namespace {

// An unreachable voter delays the response by this much, and by the three round trips of a request
// on a new TLS connection. `status` waits for two seconds.
constexpr std::chrono::nanoseconds kPollTimeMin = std::chrono::milliseconds{800};
constexpr std::chrono::nanoseconds kPollTimeMax = std::chrono::milliseconds{1500};

}  // namespace

void HealthPoll::ask(v3::Inspection::Polled done) {
  waiting_.push_back(std::move(done));
  if (waiting_.size() > 1) return;
  std::chrono::nanoseconds round_trip{};
  pending_ = 1;  // a response may come before all requests are sent
  for (const auto& peer : transport_.peers()) {
    const membership::Member* const member = replica_.state().members().find(peer.id);
    const bool votes = member != nullptr && !member->is_learner;
    if (votes) ask_voter(peer.id);
    if (votes || peer.active_since) ask_condition(peer.id);
    round_trip = std::max(round_trip, peer.round_trip.value_or(round_trip));
  }
  deadline_.set(std::min(kPollTimeMin + 3 * round_trip, kPollTimeMax), [this] { finish(); });
  if (--pending_ == 0) finish();
}

// The position proves which member responds. A voter that reports no readiness, such as etcd,
// counts as one that takes clients.
void HealthPoll::ask_voter(MemberId voter) {
  pending_ += 2;
  const std::uint64_t applied = replica_.applied().value();
  transport_.probe(voter, [this, voter, applied, round = round_](
                              const Result<std::optional<replica::Position>>& response) {
    if (round != round_) return;
    if (response) {
      const std::optional<replica::Position>& position = *response;
      responses_[voter].has_position = true;
      responses_[voter].is_behind =
          position &&
          (!position->is_serving || position->applied.value() + kLagEntriesMax < applied);
    }
    if (--pending_ == 0) finish();
  });
  transport_.ask_readiness(voter, [this, voter, round = round_](std::string_view readiness) {
    if (round != round_) return;
    responses_[voter].readiness = readiness;
    if (--pending_ == 0) finish();
  });
}

void HealthPoll::ask_condition(MemberId member) {
  ++pending_;
  transport_.ask_condition(member, [this, member, round = round_](std::string_view condition) {
    if (round != round_) return;
    responses_[member].condition = condition;
    if (--pending_ == 0) finish();
  });
}

std::vector<VoterLink> HealthPoll::links_by_streams() const {
  const auto peers = transport_.peers();
  const auto progress = replica_.node().progress();
  const std::uint64_t commit = replica_.node().commit_index().value();
  std::vector<VoterLink> links;
  for (const membership::Member& member : replica_.state().members().list()) {
    if (member.is_learner || member.id == replica_.config().id) continue;
    const auto peer = std::ranges::find(peers, member.id, &peer::Transport::PeerState::id);
    const auto lags = [&](const raft::Node::PeerProgress& each) {
      return each.id == member.id && each.match.value() + kLagEntriesMax < commit;
    };
    links.push_back({.name = member.name.empty() ? to_hex(member.id) : member.name,
                     .responds = peer != peers.end() && peer->has_outgoing_connection,
                     .dials_me = peer != peers.end() && peer->has_incoming_connection,
                     .is_fit = std::ranges::none_of(progress, lags),
                     .id = member.id});
  }
  return links;
}

// Lists the voters anew, because they may have changed during the poll.
void HealthPoll::finish() {
  ++round_;
  deadline_.cancel();
  v3::Inspection::Poll poll{.voters = links_by_streams(), .conditions = {}};
  for (VoterLink& voter : poll.voters) {
    const Responses& told = responses_[voter.id];
    voter.responds = told.has_position;
    voter.is_fit = !told.is_behind && told.readiness != v3::kMemberUnfit;
    voter.is_held = told.readiness == v3::kMemberHeld;
    voter.disk = v3::disk_in(told.condition);
  }
  for (auto& [member, told] : responses_) poll.conditions.push_back(std::move(told.condition));
  responses_.clear();
  for (auto& done : std::exchange(waiting_, {})) done(poll);
}

}  // namespace quorate
