#include <algorithm>
#include <cstdio>
#include <stdexcept>

#include "tests/sim/mistakes/world.h"

namespace quorate::sim::mistakes {

using namespace std::chrono_literals;

void insist(bool is_so, const std::string& otherwise) {
  if (!is_so) throw std::runtime_error{otherwise};
}

std::vector<Host*> World::leaders(int team) {
  std::vector<Host*> all;
  for (Host& host : hosts_) {
    if (host.team == team && serves(host) && host.process->leads_since) all.push_back(&host);
  }
  return all;
}

// The member responds to a linearizable read now. The one history is that of the leader that has
// confirmed the read; the other checks limit the number of leaders.
void World::check_read(const Host& host) {
  const Data& own = *host.disk.data;
  for (const Host& leader : hosts_) {
    if (!has_started(leader) || !leader.process->leads_since) continue;
    const Data& data = *leader.disk.data;
    if (host.process->follower->confirmed_by != Leadership{leader.process->id, data.term}) continue;
    ++counts_[host.is_read_replica ? "reads at read replicas" : "reads at followers"];
    insist(own.log.agrees(data.log, own.commit),
           host.name + " serves a linearizable read outside the history of " + leader.name);
    insist(find(data, own.member) != nullptr || data.removed.contains(own.member),
           host.name + " serves a linearizable read, but is no member of " + leader.name);
  }
}

// On a healthy network, no second cluster may even begin.
void World::check_start(const Host& host) {
  const Data& data = *host.disk.data;
  const bool is_lone =
      data.members.size() == 1 && data.removed.empty() && find(data, data.member) != nullptr;
  for (const Host& other : hosts_) {
    if (&other == &host || other.team != host.team || !has_started(other)) continue;
    const Data& theirs = *other.disk.data;
    if (!host.is_forced && !is_lone) {
      const membership::Member* const stored = find(data, data.member);
      const bool is_clone = stored != nullptr && data.members.size() > 1 && !stored->name.empty() &&
                            stored->name != host.name && stored->peer_urls[0] != host.url.text();
      insist(!is_clone, host.name + " starts as a clone");
      continue;
    }
    if (network_healthy_since_ > std::min(host.process->begun, other.process->begun)) continue;
    if (!host.has_join || !other.is_in_join) continue;
    // A machine without --join asks nobody, so it may start during the probe.
    if (!other.has_join && other.process->begun >= host.process->begun) continue;
    const auto& since = other.process->leads_since;
    const bool is_alone = theirs.members.size() == 1 && find(theirs, theirs.member) != nullptr;
    // An older release is judged by its members that respond, which a leader notices a step later.
    const bool has_quorum = other.release == Release::current || spare_voters(other) >= 0;
    insist(!is_alone && !(since && *since < host.process->begun && has_quorum),
           host.name + " starts a second cluster beside " + other.name);
  }
}

// A member of the only working group never ends, whatever a forced member or a stranger says. An
// older release believes them, so check_start() has to protect it.
void World::check_end(const Host& host) {
  if (host.release != Release::current) return;
  if (!serves(host) || network_healthy_since_ > clock_.now() - 30s) return;
  for (const Host* leader : leaders(host.team)) {
    if (leader->disk.data->origin != host.disk.data->origin ||
        leader->disk.data->cluster != host.disk.data->cluster) {
      const bool has_forced_us = leader->disk.data->removed.contains(host.disk.data->member) &&
                                 leader->disk.data->members.size() == 1;
      const auto voters =
          std::ranges::count(host.disk.data->members, false, &membership::Member::is_learner);
      insist(!has_forced_us || voters == 1, "a forced member makes " + host.name + " end");
      return;
    }
  }
  // Members of an older release count as working while a majority of them responds.
  const bool is_beside_older = std::ranges::any_of(hosts_, [&](const Host& each) {
    return each.release != Release::current && host.disk.data->origin != 0 &&
           (has_started(each) || each.last_ran > clock_.now() - 5s);
  });
  if (is_beside_older) return;
  const auto works_since = [&](const Host* leader) { return *leader->process->leads_since; };
  for (const Host* leader : leaders(host.team)) {
    insist(works_since(leader) > clock_.now() - 5s ||
               rival_worked_at_[host.team] > clock_.now() - 5s ||
               leader->disk.data->removed.contains(host.disk.data->member),
           host.name + " leaves its working cluster");
  }
}

void World::check_change(const Host& machine, const Host& leader) const {
  insist(leader.team == machine.team, machine.name + " changes a cluster of another name");
}

void World::check_removal(const Host& machine, Host& leader, MemberId member) {
  ++counts_["removals"];
  const Data& data = *leader.disk.data;
  const membership::Member* const old = find(data, member);
  if (old == nullptr || old->name.empty()) return;
  const membership::Contacts contacts = contacts_of(leader);
  const bool is_here = old->peer_urls[0] == machine.url.text();
  const bool is_back = contacts.contains(member) && contacts.at(member).silent < 3s;  // too late
  insist(is_here || is_back || (contacts.contains(member) && contacts.at(member).silent > 45s),
         machine.name + " removes a member that may be rebooting");
  insist(is_here || machine.disk.name_taken_by != member,
         machine.name + " removes the member that it was refused for");
  if (leader.release != Release::current) return;  // it does not tell which learners stay
  for (const membership::Member& other : data.members) {
    if (is_exempt_from_limit(other, data.members)) continue;
    insist(!other.is_learner || other.id == member || other.peer_urls[0] == machine.url.text() ||
               !contacts.contains(other.id) || contacts.at(other.id).silent < 10s,
           machine.name + " removes a member, although it cannot enter");
  }
}

// The limits in docs/startup-checks.md: a machine cannot give way to a group that it does not ask,
// and a cluster does not give way to a single server. A machine that another leader contacts must
// exit, but it serves for a moment after each restart.
bool World::may_stay_split(const std::vector<Host*>& leading) const {
  return std::ranges::any_of(leading, [&](const Host* each) {
    const auto contacts_it = [&](const Host* other) { return is_misaddressed(*other, *each); };
    const bool must_know = each->release == Release::current &&
                           each->process->begun < clock_.now() - 15s &&
                           std::ranges::any_of(leading, contacts_it);
    return (!each->has_join || !each->is_in_join) && !must_know;
  });
}

// The network has been healthy for a while.
void World::check_calm() {
  for (const int team : {0, 1}) {
    std::vector<Host*> leading = leaders(team);
    // Members of an older release exit when they reach a forced member, but may vote before that.
    std::erase_if(leading, [&](const Host* each) { return spare_voters(*each) < 0; });
    insist(leading.size() <= 1 || may_stay_split(leading),
           "two groups of " + token_of(team) + " take writes");
  }
  for (const Host& host : hosts_) {
    if (!host.exists || clock_.now() < host.boots_at || serves(host)) continue;
    if (host.release != Release::current) continue;
    const bool is_new = host.process ? host.process->begun > clock_.now() - 10s : true;
    if (!host.said.empty()) trace(host, "still says: " + host.said);
    insist(is_new || !host.said.empty(), host.name + " waits in silence");
  }
  insist(is_well(1) || stale_.contains(1) || has_green_suffered_,
         "the mistakes of blue have harmed green");
}

bool World::is_well(int team) {
  const std::vector<Host*> leading = leaders(team);
  return leading.size() == 1 && std::ranges::all_of(hosts_, [&](const Host& host) {
           return !host.exists || host.team != team || (serves(host) && !host.is_forced);
         });
}

void World::trace(const Host& host, const std::string& event) const {
  if (!traces_) return;
  const std::chrono::duration<double> time = clock_.now().time_since_epoch();
  std::printf("%.2f %s %s: %s\n", time.count(), host.url.host().c_str(), host.name.c_str(),
              event.c_str());
}

}  // namespace quorate::sim::mistakes
