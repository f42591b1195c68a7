#include "server/bootstrap/decision/facts.h"

#include <algorithm>

namespace quorate::bootstrap {
namespace {

using membership::Member;

// ---- This machine

// A restart may leave the flags out, so their defaults contradict nothing.
bool has_other_name(const Running& me, const Member& stored) {
  return me.name != "default" && !stored.name.empty() && stored.name != me.name;
}

bool has_other_urls(const Running& me, const Member& stored) {
  return me.peer_urls.at(0).text() != "http://localhost:2380" && !has_url(stored, me.peer_urls);
}

bool is_heard_at(const Member* listed, const Running& other) {
  return listed != nullptr && std::ranges::count(listed->peer_urls, other.heard_at) > 0;
}

// This member in the newest list of its group. The leader knows of a change of address that this
// member has missed.
const Member* newest_entry(const Running& me, const Probe& probe) {
  const Running* newest = &me;
  for (const Running& other : probe.running) {
    if (!are_one_group(me, other) || other.find(me.member) == nullptr) continue;
    const bool is_better = newest == &me ? me.leader == MemberId{} && works(other, probe)
                                         : other.leads > newest->leads;
    if (is_better) newest = &other;
  }
  return newest->find(me.member);
}

// True if nothing shows that --join was meant for the single server in this data directory.
bool is_unsure(const Self& self, const Probe& probe) {
  const Running& me = self.report;
  if (has_started(me) || me.is_forced || shape_of(me) != Shape::single || me.join.empty()) {
    return false;
  }
  if (self.data != Self::Data::used) return true;
  return !has_url(me.members[0], me.peer_urls) ||
         std::ranges::count(probe.listed, me.peer_urls.at(0)) == 0;
}

// Members that have only started do not count: they may all be old disks that have come back. A
// sole voter elects itself at once, so its own leadership proves nothing before it has served.
bool does_group_work(const Running& me, const Probe& probe) {
  const auto serves = [](const Running& each) { return each.phase == Running::Phase::serving; };
  const auto has_left = [&](const Running& other) {
    return other.member == me.leader && other.cluster == me.cluster && other.member != me.member &&
           !are_one_group(me, other);
  };
  if (serves(me) && me.leader != MemberId{} && std::ranges::none_of(probe.running, has_left)) {
    return true;
  }
  if (stands_alone(me)) return false;
  return shape_of(me) == Shape::sole_voter ? serves(me) : has_majority(me, probe, serves);
}

bool has_empty_voters(const Running& me, const Probe& probe) {
  const auto count = std::ranges::count_if(me.members, [&](const Member& member) {
    return !member.is_learner && std::ranges::any_of(probe.waiting, [&](const Waiting& each) {
      return !each.promise && has_url(member, each.machine.peer_urls);
    });
  });
  return !me.members.empty() && 2 * static_cast<std::size_t>(count) >= me.voters();
}

// ---- Another machine, as a machine without data sees it

bool fits_flags(const Self& self, const Running& other) {
  const ClusterId wanted = self.report.cluster;
  return wanted == ClusterId{} ? fits_token(other, self.token) : other.cluster == wanted;
}

// A member without a stored name may belong to a cluster whose other members have one.
bool may_join(const Self& self, const Running& other, const Probe& probe) {
  const auto gives_it_away = [&](const Running& each) {
    return each.phase != Running::Phase::yielding && !fits_flags(self, each) &&
           are_one_group(other, each);
  };
  return fits_flags(self, other) &&
         (!other.cluster_name.empty() || std::ranges::none_of(probe.running, gives_it_away));
}

Kind classify_without_data(const Self& self, const Running& other, const Probe& probe) {
  if (!may_join(self, other, probe)) return Kind::stranger;
  const bool has_rival = std::ranges::any_of(probe.running, [&](const Running& each) {
    return !each.is_unknown() && each.phase != Running::Phase::yielding &&
           !are_one_cluster(other, each) && may_join(self, each, probe);
  });
  return has_rival ? Kind::rival : Kind::own;
}

// ---- Another machine, as a member sees it

// A single server may be about to join, so its token counts before its stored name.
bool has_other_cluster_name(const Self& self, const Running& other) {
  const bool has_token = shape_of(self.report) == Shape::single && self.token != kDefaultToken;
  return !fits_token(other, has_token ? self.token : self.report.cluster_name);
}

bool is_same_deployment(const Running& me, const Running& other) {
  return other.cluster == me.cluster || (!me.join.empty() && other.join == me.join);
}

bool is_in_my_place(const Running& me, const Running& other) {
  if (is_same_deployment(me, other)) return true;
  if (shape_of(me) == Shape::single && !me.is_forced) return true;
  if (!me.cluster_name.empty() && me.cluster_name == other.cluster_name) return true;
  return std::ranges::any_of(other.members, [&](const Member& each) {
    return each.name == me.name && has_url(each, me.peer_urls);
  });
}

// A copy elsewhere that is its own majority is not a twin, but a second cluster.
bool is_twin(const Running& me, const Running& other, const Probe& probe) {
  return other.cluster == me.cluster && other.member == me.member && !stands_alone(me) &&
         (other.voters() != 1 || is_heard_at(newest_entry(me, probe), other));
}

// True if two members of one group are about to part, and each could go on without the other.
bool are_parting(const Running& me, const Running& other) {
  return !has_started(me) &&
         (stands_alone(me) || (shape_of(me) == Shape::sole_voter && other.is_forced));
}

// After `member remove m4`, m4 still lists all four members and names m1 as its leader, until it
// learns of the removal. Unlike the majority that a forced member has removed, it has no leader
// or no majority outside this member's group.
bool is_left_behind(const Running& me, const Running& other, const Probe& probe) {
  if (other.cluster != me.cluster || !has_removed(me, other.member)) return false;
  const auto is_outside = [&](const Running& each) { return me.find(each.member) == nullptr; };
  return me.find(other.leader) != nullptr || !has_majority(other, probe, is_outside);
}

// A started member lists only committed voters, and a former voter is among the removed members.
bool knows_more_voters(const Running& me, const Running& other) {
  const auto is_news = [&](const Member& each) {
    const Member* const known = me.find(each.id);
    return !each.is_learner && !me.removed.contains(each.id) &&
           (known == nullptr || known->is_learner);
  };
  return has_started(other) && me.find(other.member) != nullptr &&
         other.find(me.member) != nullptr && std::ranges::any_of(other.members, is_news);
}

// Stopping a working cluster takes more evidence than an equal name.
bool surely_outranks(const Running& other, const Running& me) {
  const bool is_sure = is_same_deployment(me, other) ||
                       (shape_of(me) == Shape::single && shape_of(other) != Shape::single);
  return is_sure && outranks(other, me);
}

// ---- The facts

Standing standing_of(const Running& member) {
  return {member.phase, shape_of(member), member.is_forced};
}

Other other_of(const Self& self, const Running& report, const Probe& probe, const Member* listed) {
  const Running& me = self.report;
  Other it{standing_of(report)};
  it.report = &report;
  it.kind = classify(self, report, probe);
  it.works = works(report, probe);
  it.fits_token = fits_token(report, self.token);
  if (it.kind == Kind::unknown) return it;
  it.has_majority = has_majority(report, probe, has_started);
  it.has_my_url = is_heard_at(listed, report);
  it.is_my_original = was_forced_from(me, report);
  it.has_removed_me = report.cluster == me.cluster && !has_other_cluster_name(self, report) &&
                      has_removed(report, me.member);
  it.is_left_behind = is_left_behind(me, report, probe);
  it.knows_more_voters = knows_more_voters(me, report);
  it.outranks_me = surely_outranks(report, me);
  it.starts_before_me = starts_before(report, me);
  it.is_loading = report.phase == Running::Phase::claiming && report.last_term == Term{1} &&
                  report.find(me.member) != nullptr;
  return it;
}

Me me_of(const Self& self, const Probe& probe, const Facts& facts) {
  const Running& report = self.report;
  Me me{standing_of(report)};
  me.data = self.data;
  me.has_run = has_run(report.member, probe);
  if (!self.has_data()) return me;
  me.has_join = !report.join.empty();
  me.expects_others = self.expected > 1;
  me.was_forced = self.was_forced;
  me.has_members = !report.members.empty();
  me.is_listed = facts.listed != nullptr;
  me.has_flags_of_peer = owner_of_flags(report) != nullptr;
  me.has_other_name = me.is_listed && has_other_name(report, *facts.listed);
  me.has_other_urls = me.is_listed && has_other_urls(report, *facts.listed);
  me.is_reached = std::ranges::any_of(probe.running, [&](const Running& each) {
    return each.process == report.process && is_heard_at(facts.listed, each);
  });
  me.is_told_removed = (self.is_rejected && self.overruled.empty()) ||
                       std::ranges::any_of(facts.others, [&](const Other& it) {
                         return it.has_removed_me && !self.overruled.contains(it.report->member);
                       });
  me.has_leader = report.leader != MemberId{};
  me.group_works = does_group_work(report, probe);
  me.has_empty_voters = has_empty_voters(report, probe);
  me.is_unsure = is_unsure(self, probe);
  me.has_heard_all = probe.has_heard_all;
  return me;
}

}  // namespace

Kind classify(const Self& self, const Running& other, const Probe& probe) {
  const Running& me = self.report;
  if (other.is_unknown()) return Kind::unknown;
  if (!self.has_data()) return classify_without_data(self, other, probe);
  if (is_unsure(self, probe)) return Kind::rival;
  if (is_twin(me, other, probe)) return Kind::twin;
  if (are_one_group(me, other)) return are_parting(me, other) ? Kind::rival : Kind::own;
  if (has_other_cluster_name(self, other)) return Kind::stranger;
  return is_in_my_place(me, other) ? Kind::rival : Kind::stranger;
}

Facts facts_of(const Self& self, const Probe& probe) {
  Facts facts;
  if (self.has_data()) facts.listed = newest_entry(self.report, probe);
  for (const Running& each : probe.running) {
    if (self.has_data() && each.process == self.report.process) continue;
    facts.others.push_back(other_of(self, each, probe, facts.listed));
  }
  facts.me = me_of(self, probe, facts);
  return facts;
}

bool differs_from_data(const Running& me) {
  const Member* const stored = me.find(me.member);
  return stored != nullptr && (has_other_name(me, *stored) || has_other_urls(me, *stored));
}

const Member* owner_of_flags(const Running& me) {
  const Member* const stored = me.find(me.member);
  if (stored == nullptr || stored->name == me.name) return nullptr;
  const auto found = std::ranges::find_if(me.members, [&](const Member& each) {
    return each.name == me.name && each.peer_urls == url_texts(me.peer_urls);
  });
  return found == me.members.end() ? nullptr : &*found;
}

bool are_one_cluster(const Running& a, const Running& b) {
  const bool is_same = a.cluster == b.cluster && a.member == b.member && a.process == b.process;
  return is_same || are_one_group(a, b);
}

}  // namespace quorate::bootstrap
