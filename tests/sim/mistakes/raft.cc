// The model of Raft: elections, the copying of the members, publication and promotion.
#include <algorithm>
#include <tuple>
#include <utility>

#include "common/text/hex.h"
#include "server/membership/reach.h"
#include "tests/sim/mistakes/world.h"

namespace quorate::sim::mistakes {

using namespace std::chrono_literals;
using membership::Member;

namespace {

std::size_t voters_among(const std::vector<Host*>& hosts, const Data& list) {
  return static_cast<std::size_t>(std::ranges::count_if(
      hosts, [&](const Host* each) { return !find(list, each->disk.data->member)->is_learner; }));
}

std::size_t quorum_of(const Data& data) {
  return static_cast<std::size_t>(std::ranges::count(data.members, false, &Member::is_learner)) /
             2 +
         1;
}

std::pair<Term, Index> log_end_of(const Data& data) {
  return {data.log.last_term(), data.log.last()};
}

void step_down(Process& process) {
  process.leads_since.reset();
  process.has_quorum = false;
  process.matches.clear();
  process.heard.clear();
}

}  // namespace

const Member* find(const Data& data, MemberId id) {
  const auto found = std::ranges::find(data.members, id, &Member::id);
  return found == data.members.end() ? nullptr : &*found;
}

bool votes(const Data& data) {
  const Member* const self = find(data, data.member);
  return self != nullptr && !self->is_learner;
}

void World::remove_member(Data& data, MemberId id) {
  std::erase_if(data.members, [&](const Member& each) { return each.id == id; });
  data.removed.insert(id);
  append(data);
}

// The member itself, and the members of its list that respond at their addresses and accept it. A
// member whose log has another origin refuses, as Raft's check of the logs makes it.
std::vector<Host*> World::reached_by(const Host& member) {
  const Data& own = *member.disk.data;
  std::vector<Host*> reached;
  for (const Member& listed : own.members) {
    for (Host& other : hosts_) {
      if (!has_started(other) || other.side != member.side) continue;
      const Data& theirs = *other.disk.data;
      if (theirs.cluster != own.cluster || theirs.member != listed.id) continue;
      const bool is_same_log = theirs.origin == own.origin || theirs.members.empty();
      const bool is_there = listed.id != own.member && listed.peer_urls[0] == other.url.text() &&
                            is_same_log && !theirs.removed.contains(own.member);
      if (&other == &member || is_there) reached.push_back(&other);
    }
  }
  return reached;
}

int World::spare_voters(const Host& leader) {
  const Data& data = *leader.disk.data;
  return static_cast<int>(voters_among(reached_by(leader), data)) -
         static_cast<int>(quorum_of(data));
}

void World::run_raft() {
  std::vector<Host*> started;
  for (Host& host : hosts_) {
    if (!has_started(host)) continue;
    started.push_back(&host);
    host.last_ran = clock_.now();
    host.process->leader = {};
  }
  std::ranges::stable_sort(started, std::greater{}, [](const Host* each) {
    const Data& data = *each->disk.data;
    return std::tuple{data.term, each->process->leads_since.has_value(), log_end_of(data)};
  });
  for (Host* host : started) {
    if (!host->process || host->process->leader != MemberId{}) continue;
    std::vector<Host*> reached = reached_by(*host);
    std::erase_if(reached, [&](const Host* each) { return each->process->leader != MemberId{}; });
    if (is_elected(*host, reached)) {
      lead(*host, std::move(reached));
    } else {
      step_down(*host->process);
    }
  }
  for (Host* host : started) {
    if (host->process && host->process->leader == MemberId{}) miss_leader(*host);
    if (host->process && host->team == 0 && rng_.chance(1, 4)) read_at(*host);
    if (host->process) notice_rejection(*host);
    if (host->process && host->process->leads_since) send_misaddressed(*host);
  }
}

// True if the member leads now.
bool World::is_elected(Host& host, const std::vector<Host*>& reached) {
  Data& data = *host.disk.data;
  Process& process = *host.process;
  if (!votes(data)) return false;
  if (process.newer_term > data.term) {
    data.term = process.newer_term;
    step_down(process);
  }
  if (process.leads_since) return voters_among(reached, data) >= quorum_of(data);
  std::vector<Host*> granting = reached;
  std::erase_if(granting, [&](const Host* each) {
    return find(data, each->disk.data->member)->is_learner ||
           log_end_of(*each->disk.data) > log_end_of(data);
  });
  if (granting.size() < quorum_of(data)) return false;
  for (const Host* each : granting) data.term = std::max(data.term, each->disk.data->term);
  data.term = data.term.next();
  data.kind = bootstrap::Self::Data::used;
  process.follower.reset();
  process.leads_since = clock_.now();
  process.first_index = data.log.last().next();
  data.log.put({data.term, process.first_index});
  trace(host, "leads " + to_hex(data.cluster) + " of " + std::to_string(data.members.size()) +
                  " in term " + std::to_string(data.term.value()) + " from entry " +
                  std::to_string(process.first_index.value()));
  return true;
}

// `followers` includes the leader.
void World::lead(Host& leader, std::vector<Host*> followers) {
  Data& data = *leader.disk.data;
  Process& process = *leader.process;
  const auto replicate_to_all = [&] {
    std::erase_if(followers, [&](Host* each) {
      if (each == &leader) return false;
      if (each->process->leads_since && each->disk.data->term == data.term) return true;
      if (each->disk.data->term < data.term) step_down(*each->process);
      return !replicate(leader, *each);
    });
    process.has_quorum = voters_among(followers, data) >= quorum_of(data);
    if (process.has_quorum) data.commit = data.log.last();
  };
  process.leader = data.member;
  for (const Member& member : data.members) {
    process.heard.try_emplace(member.id, clock_.now(), false);
  }
  for (const Host* each : followers) process.heard[each->disk.data->member] = {clock_.now(), true};
  if (leader.team == 0 && rng_.chance(1, 16)) append(data);  // a client writes
  replicate_to_all();
  if (!process.has_quorum) return;
  for (Host* host : followers) publish(leader, *host);
  replicate_to_all();
  for (Host* host : followers) {
    host->process->leader = data.member;
    if (host == &leader) continue;
    Data& copy = *host->disk.data;
    std::tie(copy.members, copy.removed, copy.origin) =
        std::tie(data.members, data.removed, data.origin);
  }
}

void World::publish(Host& leader, Host& host) {
  Data& data = *leader.disk.data;
  Member& member = *std::ranges::find(data.members, host.disk.data->member, &Member::id);
  if (!std::exchange(host.process->has_published, true)) append(data);
  member.name = host.name;
  member.client_urls = {host.url.text()};
  member.command_level = host.release == Release::current ? membership::kCommandLevel : 0;
  member.is_read_replica = host.is_read_replica && member.is_learner;
  if (membership::has_no_address(data.members, {host.url.text()})) {
    member.peer_urls = {host.url.text()};
  }
  if (host.process->is_cleared) host.process->phase = Running::Phase::serving;
  if (member.is_learner && member.auto_promote && !host.is_read_replica) {
    promote_if_due(leader, member);
  }
}

void World::promote_if_due(Host& leader, Member& learner) {
  Data& data = *leader.disk.data;
  if (leader.release != Release::current || rng_.chance(9, 10) ||
      membership::promotion_weakens_quorum(data.members, contacts_of(leader), 1s)) {
    return;
  }
  const int before = spare_voters(leader);
  const bool is_any_long_gone = std::ranges::any_of(contacts_of(leader), [&](const auto& each) {
    return each.second.silent > 1s && !find(data, each.first)->is_learner;
  });
  const std::size_t quorum = quorum_of(data);
  learner.is_learner = false;
  append(data);
  insist(spare_voters(leader) >= before && !(is_any_long_gone && quorum_of(data) > quorum),
         "a promotion raises the quorum beside a dead voter");
}

// An older release exits as soon as any member says that it was removed.
void World::notice_rejection(Host& host) {
  const Data& data = *host.disk.data;
  const bool is_rejected = std::ranges::any_of(data.members, [&](const Member& listed) {
    const Host* const other = at(listed.peer_urls[0], host);
    return other != nullptr && has_started(*other) && other->disk.data->cluster == data.cluster &&
           other->disk.data->removed.contains(data.member);
  });
  if (!is_rejected || std::exchange(host.process->is_rejected, true)) return;
  if (host.release != Release::current) return end(host, "it was removed");
  host.process->due = std::min(host.process->due, clock_.now() + 1s);
}

// True if the leader's heartbeats for a member arrive at `host`, which has another id.
bool World::is_misaddressed(const Host& leader, const Host& host) const {
  if (&host == &leader || !has_started(host) || host.side != leader.side) return false;
  const Data& theirs = *leader.disk.data;
  const Data& own = *host.disk.data;
  if (own.cluster != theirs.cluster || own.removed.contains(theirs.member)) return false;
  return std::ranges::any_of(theirs.members, [&](const Member& listed) {
    return listed.id != own.member && listed.id != theirs.member &&
           listed.peer_urls[0] == host.url.text();
  });
}

void World::send_misaddressed(const Host& leader) {
  for (Host& host : hosts_) {
    if (!is_misaddressed(leader, host)) continue;
    if (std::exchange(host.process->caller, {leader.url}).empty())
      ++counts_["misaddressed messages"];
  }
}

membership::Contacts World::contacts_of(const Host& leader) const {
  membership::Contacts contacts;
  for (const auto& [id, heard] : leader.process->heard) {
    if (id == leader.disk.data->member || find(*leader.disk.data, id) == nullptr) continue;
    contacts[id] = {
        std::chrono::duration_cast<std::chrono::milliseconds>(clock_.now() - heard.first),
        heard.second, heard.second};
  }
  return contacts;
}

}  // namespace quorate::sim::mistakes
