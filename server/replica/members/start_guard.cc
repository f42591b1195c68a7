#include "server/replica/members/start_guard.h"

#include <algorithm>

#include "common/text/hex.h"
#include "server/replica/base/errors.h"
#include "server/replica/core/consensus.h"

namespace quorate::replica {
namespace {

// The serving voters may reach this member, but not each other. After so many request timeouts,
// this member stands for election all the same.
constexpr std::uint64_t kTimeoutsMax = 4;

// True if this member knows no leader, and each other voter has responded, but never as serving.
bool are_all_starting(const raft::Node& node,
                      const std::map<MemberId, std::uint64_t>& serves_until_tick) {
  const auto is_starting = [&](MemberId voter) {
    const auto found = serves_until_tick.find(voter);
    return voter == node.id() || (found != serves_until_tick.end() && found->second == 0);
  };
  return node.leader() == MemberId{} && std::ranges::all_of(node.conf_state().voters, is_starting);
}

}  // namespace

void StartGuard::tick() {
  if (core_.lifecycle.is_serving()) return;
  for (const MemberId id : core_.consensus.node().conf_state().voters) {
    if (id != core_.config.id && asked_.insert(id).second) ask(id);
  }
}

void StartGuard::ask(MemberId voter) {
  const raft::HardState own = core_.consensus.node().hard_state();
  peers_.probe(voter, [this, voter, own](const Result<std::optional<Position>>& response) {
    asked_.erase(voter);
    restored_.erase(voter);
    if (!response || !*response) return;
    const Position& position = **response;
    if (!position.has_first_entry && position.last == core_.consensus.node().last_index()) {
      restored_.insert(voter);
    }
    // A leader holds every entry that was committed up to its term (Raft §5.4.3). One that this
    // member does not follow may lead a new cluster: an initial member keeps its ids if it loses
    // its disk.
    const bool is_own_leader = core_.consensus.node().leader() == voter &&
                               position.leads != Term{} && position.leads >= own.term;
    if (is_own_leader && position.last < own.commit) {
      return core_.lifecycle.halt(message_about(raft::LogConflict::foreign_entries));
    }
    if (position.has_first_entry) {
      holders_.erase(voter);
    } else if (core_.consensus.node().is_founding()) {
      found_data(voter);
    }
    if (position.is_serving) {
      serves_until_tick_[voter] = core_.ticks.now() + core_.config.raft.election_ticks;
    } else if (position.leads == Term{}) {
      // A member that has voted says so only once. Otherwise the voters of a slow candidate would
      // agree on the next one. A member without a vote may have entered a later term meanwhile.
      const bool is_news = serves_until_tick_.try_emplace(voter, 0).second;
      const raft::Node& node = core_.consensus.node();
      if ((is_news || node.hard_state().vote == MemberId{}) &&
          are_all_starting(node, serves_until_tick_)) {
        core_.consensus.gone(MemberId{});
      }
    }
  });
}

void StartGuard::found_data(MemberId holder) {
  if (holders_.empty()) {
    core_.log.info("another member holds data; this empty member waits for a copy",
                   {{"remote-peer-id", to_hex(holder)}});
  }
  holders_.insert(holder);
}

bool StartGuard::awaits_copy() const {
  return !holders_.empty() && core_.consensus.node().is_founding();
}

bool StartGuard::must_wait() const {
  const raft::Node& node = core_.consensus.node();
  if (node.role() == raft::Role::leader || core_.lifecycle.is_serving()) return false;
  return awaits_copy() || does_majority_serve();
}

// A restored member that has never led has only entries of term 1, as an empty one has.
bool StartGuard::ignores(const raft::Message& message) const {
  const bool asks_for_vote =
      message.type == raft::MessageType::vote || message.type == raft::MessageType::pre_vote;
  if (!asks_for_vote) return false;
  if (message.log_term <= Term{1}) return awaits_copy() && !holders_.contains(message.from);
  // While a majority has only the restored log, the restored cluster has committed nothing, and
  // needs no other candidate. The other voters get a request timeout to say so.
  const raft::Node& node = core_.consensus.node();
  return has_only_restored_log(node) && (restored_.size() >= node.conf_state().voters.size() / 2 ||
                                         core_.ticks.now() < core_.config.request_timeout_ticks);
}

bool StartGuard::does_majority_serve() const {
  const std::uint64_t now = core_.ticks.now();
  if (now >= kTimeoutsMax * core_.config.request_timeout_ticks) return false;
  const auto serving = std::ranges::count_if(serves_until_tick_,
                                             [now](const auto& each) { return now < each.second; });
  return static_cast<std::size_t>(serving) > core_.consensus.node().conf_state().voters.size() / 2;
}

}  // namespace quorate::replica
