#include "tests/sim/raft/raft_simulation.h"

#include <array>

#include "server/raft/configuration.h"
#include "server/raft/describe.h"
#include "tests/sim/failure.h"
#include "tests/unit/raft/conf_change_text.h"

namespace quorate::sim {
namespace {

constexpr std::uint64_t kVotersMax = 7;
constexpr std::uint32_t kLogEntriesKept = 40;

RaftMember& raft_member(Member& member) {
  return static_cast<RaftMember&>(member);
}

}  // namespace

void RaftSimulation::choose(Rng& rng) {
  config_.pre_vote = rng.chance(4, 5);
  config_.check_quorum = rng.chance(4, 5);
  constexpr std::array<std::uint32_t, 3> kWindows{1, 3, 512};
  config_.inflight_messages_max = kWindows[rng.below(kWindows.size())];
  if (rng.chance(1, 3)) config_.append_bytes_max = 100;
  if (rng.chance(1, 4)) config_.inflight_bytes_max = 200;
  if (rng.chance(1, 4)) config_.uncommitted_bytes_max = 200;
  applies_late_ = rng.chance(1, 2);
  flush_entries_ = static_cast<std::uint32_t>(rng.between(1, 40));

  add_fault(2, [this] {
    if (Member* member = any_up()) raft_member(*member).report(raft::Campaign{});
  });
  add_fault(3, [this] {
    const raft::TransferAsked transfer{random_member()};
    if (Member* member = any_up()) raft_member(*member).report(transfer);
  });
  add_fault(6, [this] { change_members(); });
}

std::unique_ptr<Member> RaftSimulation::make_member(MemberId id,
                                                    const std::vector<MemberId>& initial_members) {
  RaftMember::Options options;
  options.config = config_;
  options.config.id = id;
  options.config.has_failover = has_failover(id);
  options.initial_members = initial_members;
  options.flush_entries = flush_entries_;
  options.log_entries_kept = kLogEntriesKept;
  options.applies_late = applies_late_;
  return std::make_unique<RaftMember>(world(), host(), raft(), *this, options);
}

void RaftSimulation::ask(Member& member) {
  if (world().rng.chance(2, 3)) {
    raft_member(member).write(clients_.asks(ClientChecker::Kind::write));
  } else {
    raft_member(member).read(clients_.asks(ClientChecker::Kind::read));
  }
}

// Sends one write, and another in each new term.
void RaftSimulation::demand(Member& leader) {
  if (leader.node()->term() == demanded_in_) return;
  demanded_in_ = leader.node()->term();
  demanded_ = clients_.asks(ClientChecker::Kind::write);
  raft_member(leader).write(demanded_);
}

bool RaftSimulation::is_served() const {
  return demanded_in_ != Term{} && !clients_.is_open(demanded_);
}

void RaftSimulation::applied(const RaftMember&, const raft::Entry& entry) {
  const bool is_first = entry.index.value() == raft().history().size();
  if (is_first && entry.type != raft::EntryType::normal) count("conf changes");
  if (const std::optional<Number> request = request_of(entry)) {
    clients_.happened(*request, entry.index);
  }
}

void RaftSimulation::loaded_state(const RaftMember&) {
  count("snapshots adopted");
}

void RaftSimulation::replied(const RaftMember& member, const Reply& reply) {
  if (!clients_.hears(reply)) return;
  world().trace.note(member.id(), (reply.is_done ? "reply " : "drop ") +
                                      std::to_string(reply.request.value()) +
                                      " index=" + std::to_string(reply.index.value()));
  const bool is_read = reply.is_done && reply.state_hash != 0;
  if (reply.is_done) count(is_read ? "reads answered" : "writes answered");
  if (!is_read || reply.index == Index{}) return;
  claim(raft().history()[reply.index.value() - 1].state_hash == reply.state_hash,
        "a read sees a state of the history");
}

void RaftSimulation::change_members() {
  // Now and then several at once: all but the first have to be refused.
  for (std::uint64_t count = world().rng.chance(1, 3) ? 3 : 1; count > 0; --count) {
    Member* leads = leader();
    if (leads == nullptr) return;
    const raft::ConfChange change = random_change(leads->node()->conf_state());
    world().trace.note(leads->id(), "is asked to " + raft::testing::to_text(change));
    raft_member(*leads).change(change);
  }
}

raft::ConfChange RaftSimulation::random_change(const raft::ConfState& conf) {
  Rng& rng = world().rng;
  const std::vector<MemberId> members = raft::all_members(conf);
  if (rng.chance(1, 2) && members.size() < kVotersMax) {
    const MemberId id = newest_member().next();
    add_member(id, {});
    using enum raft::ConfChangeType;
    return {rng.chance(1, 2) ? add_learner : add_voter, id};
  }
  // Ids are never reused, so choose among the current members.
  return {static_cast<raft::ConfChangeType>(rng.below(4)), members[rng.below(members.size())]};
}

}  // namespace quorate::sim
