// Entries and linearizable reads. A leader is a model, and each follower is production's
// raft::Node.
#include <algorithm>
#include <string>
#include <utility>

#include "tests/sim/mistakes/world.h"

namespace quorate::sim::mistakes {

using raft::Message;
using raft::MessageType;

namespace {

// A follower's node has a fixed configuration, with a voter's id for each leader that it may meet.
constexpr MemberId kFollower{1};
constexpr std::uint64_t kLeaderIds = 8;
constexpr std::uint32_t kElectionTicks = 4;  // a tick is a step of the simulation
constexpr int kAppendsMax = 200;

MemberId id_in_node(MemberId leader) {
  return MemberId{2 + leader.value() % kLeaderIds};
}

Follower make_follower(const Data& data, Rng rng) {
  raft::Restored disk{.hard_state = {data.term, {}, data.commit},
                      .entries = data.log.entries(),
                      .applied = data.commit};
  (votes(data) ? disk.conf.voters : disk.conf.learners).push_back(kFollower);
  for (std::uint64_t i = 0; i < kLeaderIds; ++i) disk.conf.voters.push_back(MemberId{2 + i});
  const raft::Config config{
      .id = kFollower, .election_ticks = kElectionTicks, .has_failover = true};
  return {.node = raft::Node{config, rng, std::move(disk)}, .votes = votes(data)};
}

Message message_of(const Data& leader, MessageType type) {
  return {.type = type, .to = kFollower, .from = id_in_node(leader.member), .term = leader.term};
}

}  // namespace

void World::append(Data& data) {
  data.log.put({data.term, data.log.last().next(), {}, SharedBytes{std::to_string(rng_.next())}});
}

// Carries out the node's actions. Returns its messages; none if the process has exited.
std::vector<Message> World::step(Host& host, const raft::Event& event) {
  Data& data = *host.disk.data;
  Follower& follower = *host.process->follower;
  std::vector<Message> sent;
  for (raft::Actions actions = follower.node.step(event);;) {
    if (actions.conflict) {
      halt(host, "the leader's log contradicts its own");
      return {};
    }
    sent.insert(sent.end(), actions.send.begin(), actions.send.end());
    if (!actions.reads.empty()) follower.read_index = actions.reads.back().index;
    if (!actions.apply.empty()) data.commit = actions.apply.back().index;
    if (!actions.persist) break;
    for (const raft::Entry& entry : actions.persist->entries) data.log.put(entry);
    data.term = follower.node.term();
    actions = follower.node.step(raft::Persisted{actions.persist->id});
  }
  if (follower.read_index && *follower.read_index <= data.commit) {
    check_read(host);
    follower.read_index.reset();
  }
  return sent;
}

void World::halt(Host& host, const std::string& why) {
  ++counts_["exits with another history"];
  host.process->leader = {};
  end(host, why);
}

// True if the follower has the leader's whole log afterwards.
bool World::replicate(Host& leader, Host& host) {
  const Data& data = *leader.disk.data;
  std::optional<Follower>& follower = host.process->follower;
  if (!follower || follower->votes != votes(*host.disk.data)) {
    follower = make_follower(*host.disk.data, rng_.fork());
  }
  Match& match = leader.process->matches.try_emplace(host.disk.data->member, Match{}).first->second;
  const Leadership leadership{leader.process->id, data.term};
  if (follower->silent_ticks == 0 && follower->heard == leadership &&
      match.index == data.log.last() && host.disk.data->commit == data.commit) {
    return true;
  }
  const bool is_shared = host.disk.data->log.agrees(data.log, host.disk.data->log.last()) &&
                         match.index <= host.disk.data->log.last();
  const bool has_all = send_entries(leader, host, match);
  insist(host.process || !is_shared, host.name + " exits, although it has its leader's log");
  if (!has_all) return false;
  follower->heard = leadership;
  follower->silent_ticks = 0;
  // The corruption check at the start.
  if (host.process->phase != Running::Phase::serving &&
      !host.disk.data->log.agrees(data.log, data.log.last())) {
    halt(host, "found data inconsistency with peers");
  }
  return host.process.has_value();
}

bool World::send_entries(Host& leader, Host& host, Match& match) {
  Data& data = *leader.disk.data;
  Message heartbeat = message_of(data, MessageType::heartbeat);
  heartbeat.commit = std::min(match.index, data.commit);
  if (step(host, raft::Received{heartbeat}).empty()) return false;
  host.process->follower->leader = data.member;
  if (match.next == Index{}) match.next = leader.process->first_index;
  for (int i = 0; i < kAppendsMax; ++i) {
    if (rng_.chance(1, 2)) read_at(host);
    if (!host.process) return false;
    Message entries = message_of(data, MessageType::append);
    entries.index = match.next.prev();
    entries.log_term = data.log.term_of(entries.index);
    entries.commit = data.commit;
    const std::uint64_t left = data.log.last().value() - entries.index.value();
    const auto first = data.log.entries().end() - static_cast<std::ptrdiff_t>(left);
    const std::uint64_t count = rng_.chance(1, 2) ? left : std::min(left, rng_.below(3));
    entries.entries.assign(first, first + static_cast<std::ptrdiff_t>(count));
    const std::vector<Message> responses = step(host, raft::Received{entries});
    if (responses.empty()) return false;
    const Message& response = responses.back();
    if (response.term > data.term) {
      leader.process->newer_term = response.term;
      return false;
    }
    if (response.reject) {
      match.next =
          std::max(std::min(response.index, response.reject_hint.next()), match.index.next());
      continue;
    }
    if (response.index > data.log.last()) return false;
    match.index = std::max(match.index, response.index);
    match.next = match.index.next();
    if (match.index == data.log.last()) return true;
  }
  return false;
}

void World::miss_leader(Host& host) {
  std::optional<Follower>& follower = host.process->follower;
  if (!follower || ++follower->silent_ticks > 3 * kElectionTicks) return;
  const MemberId leader = follower->node.leader();
  if (rng_.chance(1, 2) && leader != MemberId{}) step(host, raft::PeerGone{leader});
  step(host, raft::Tick{});
}

// A client's linearizable read at a follower. A leader of an older release responds to any sender.
void World::read_at(Host& host) {
  std::optional<Follower>& follower = host.process->follower;
  if (!follower || host.process->phase != Running::Phase::serving) return;
  const Data& own = *host.disk.data;
  const membership::Member* const known = find(own, follower->leader);
  const Host* const leader = known == nullptr ? nullptr : at(known->peer_urls[0], host);
  if (leader == nullptr || !leader->process->leads_since || !leader->process->has_quorum) return;
  const Data& data = *leader->disk.data;
  if (data.cluster != own.cluster || data.member != known->id) return;
  if (data.removed.contains(own.member)) return;
  if (leader->release == Release::current && find(data, own.member) == nullptr) return;
  const SharedBytes context{std::to_string(rng_.next())};
  if (step(host, raft::ReadAsked{context}).empty()) return;
  follower->confirmed_by = {leader->process->id, data.term};
  follower->read_index.reset();
  Message response = message_of(data, MessageType::read_index_response);
  response.index = data.commit;
  response.entries = {{.data = context}};
  step(host, raft::Received{response});
}

}  // namespace quorate::sim::mistakes
