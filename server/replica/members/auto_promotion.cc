#include "server/replica/members/auto_promotion.h"

#include <algorithm>
#include <utility>

#include "common/small_quota.h"
#include "common/text/hex.h"
#include "server/membership/reconfiguration.h"
#include "server/replica/core/consensus.h"
#include "server/replica/core/proposer.h"
#include "server/replica/members/member_changes.h"

namespace quorate::replica {
namespace {

constexpr unsigned kRoundsToPass = 3;
// A learner that serves warns after so many rounds without its promotion.
constexpr std::uint64_t kRoundsToWarn = 15;

bool awaits_promotion(const membership::Member* member) {
  if (member == nullptr || !member->is_learner) return false;
  return member->auto_promote && !member->name.empty();
}

// etcd reports no position. Its log then has to suffice.
bool has_applied(const Result<std::optional<Position>>& response, Index goal) {
  if (!response) return false;
  const std::optional<Position>& position = *response;
  return !position || (position->is_serving && position->applied >= goal);
}

}  // namespace

void AutoPromotion::tick() {
  if (core_.lifecycle.is_stopped()) return;
  const raft::Node& node = core_.consensus.node();
  if (std::exchange(term_, node.term()) != node.term()) candidates_.clear();
  if (node.role() != raft::Role::leader) return warn_if_forgotten();
  const membership::Members& members = core_.state.members();
  std::erase_if(candidates_,
                [&](const auto& each) { return !awaits_promotion(members.find(each.first)); });
  if (node.conf_state().learners.empty()) return;
  for (const auto& peer : node.progress()) {
    if (awaits_promotion(members.find(peer.id))) watch(peer);
  }
  // Raft takes one change at a time, and none during a leadership transfer.
  if (!changes_.is_busy() && node.transferring_to() == MemberId{}) promote_one();
}

void AutoPromotion::watch(const raft::Node::PeerProgress& learner) {
  const auto [found, is_new] = candidates_.try_emplace(learner.id);
  Candidate& candidate = found->second;
  if (is_new) return begin_round(learner.id, candidate);
  candidate.was_heard = candidate.was_heard || learner.recently_active;
  if (core_.ticks.now() < candidate.round_began + core_.config.raft.election_ticks) return;
  const bool has_log = candidate.was_heard && learner.match >= candidate.goal;
  candidate.rounds_passed = has_log && candidate.has_responded ? candidate.rounds_passed + 1 : 0;
  begin_round(learner.id, candidate);
}

void AutoPromotion::begin_round(MemberId id, Candidate& candidate) {
  const Index earlier_goal = std::exchange(candidate.goal, core_.consensus.node().commit_index());
  const std::uint64_t round = core_.ticks.now();
  candidate.round_began = round;
  candidate.was_heard = false;
  candidate.has_responded = false;
  peers_.probe(
      id, [this, id, round, earlier_goal](const Result<std::optional<Position>>& response) {
        const auto found = candidates_.find(id);
        if (found == candidates_.end() || found->second.round_began != round) return;
        found->second.has_responded = has_applied(response, earlier_goal);
        if (!response) return;
        const Position told = response->value_or(Position{});
        found->second.lacks_quota =
            is_quota_too_small(told.data_bytes, told.quota_bytes, core_.config.quota_bytes);
      });
}

void AutoPromotion::promote_one() {
  const auto ready = std::ranges::find_if(
      candidates_, [](const auto& each) { return each.second.rounds_passed >= kRoundsToPass; });
  if (ready == candidates_.end()) return;
  const MemberId id = ready->first;
  ready->second.rounds_passed = 0;  // after a refusal, the learner proves itself again
  if (ready->second.lacks_quota) {
    return refused(id, {Code::failed_precondition,
                        "the data exceeds the learner's quota; restart it with the same "
                        "--quota-backend-bytes as the voters"});
  }
  if (membership::promotion_weakens_quorum(core_.state.members().list(), changes_.contacts().list(),
                                           core_.config.election_timeout)) {
    return refused(id, {Code::failed_precondition,
                        "one more voter would raise the quorum while a voter is unreachable; start "
                        "that voter, or remove it with `quoratectl member remove`"});
  }
  core_.log.info("promoting a learner that is in sync", {{"learner-member-id", to_hex(id)}});
  changes_.promote(id, [this, id](const Result<std::vector<membership::Member>>& all) {
    if (!all) return refused(id, all.error());
    OwnChangeListener* const listener = core_.proposer.listener();
    if (listener != nullptr) listener->promoted(id, OwnChangeListener::Origin::leader);
  });
}

void AutoPromotion::refused(MemberId id, const Error& error) {
  const auto found = candidates_.find(id);
  if (found == candidates_.end() || core_.lifecycle.is_stopped()) return;
  if (std::exchange(found->second.refusal, error.message) == error.message) return;
  core_.log.warn("could not promote a learner that is in sync; will try again",
                 {{"learner-member-id", to_hex(id)}, {"error", error.message}});
}

// A leader that cannot promote also drops the mark from the snapshot that it sends. So the mark
// alone does not tell a learner whether somebody waits for its promotion.
void AutoPromotion::warn_if_forgotten() {
  const MemberId leader = core_.consensus.node().leader();
  const membership::Member* const self = core_.state.members().find(core_.config.id);
  if (self == nullptr || !self->is_learner || core_.config.is_read_replica) return;
  if (leader == MemberId{} || !core_.lifecycle.is_serving()) return;
  if (++ticks_as_learner_ != kRoundsToWarn * core_.config.raft.election_ticks) return;
  const std::string command = "quoratectl member promote " + to_hex(self->id);
  if (!self->auto_promote && !core_.config.expects_promotion) {
    return core_.log.info("this member stays a learner until it is promoted",
                          {{"command", command}});
  }
  core_.log.warn(
      "the leader has not promoted this learner; it waits while a voter is unreachable, which "
      "`quoratectl status` shows, or while its quota is too small; etcd never "
      "promotes automatically, so with etcd run the command; a read replica needs --read-replica "
      "at each start instead",
      {{"leader-member-id", to_hex(leader)}, {"command", command}});
}

}  // namespace quorate::replica
