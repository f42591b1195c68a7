#include "server/bootstrap/decision/decision.h"

#include "common/ensure.h"
#include "server/bootstrap/decision/facts.h"
#include "server/bootstrap/decision/reasons.h"
#include "server/bootstrap/decision/rules.h"

namespace quorate::bootstrap {
namespace {

void name_cluster(const Facts& facts, Decision& decision) {
  for (const Other& it : facts.others) {
    if (it.kind != Kind::own || it.is_yielding()) continue;
    decision.cluster = it.report->cluster;
    if (!it.report->cluster_name.empty()) decision.cluster_name = it.report->cluster_name;
  }
}

// Their word stays void while this member's group lacks a majority, as it does during a restart.
std::set<MemberId> overruled_now(const Self& self, const Facts& facts) {
  std::set<MemberId> all = self.overruled;
  for (const Other& it : facts.others) {
    if (it.stands_alone() && it.has_removed_me && facts.me.group_works) {
      all.insert(it.report->member);
    }
  }
  return all;
}

// The callers rely on these.
void check_action(const Self& self, Action action) {
  const Running& me = self.report;
  ENSURE(action != Action::bootstrap);
  ENSURE(action != Action::join || self.data == Self::Data::none);
  ENSURE(action != Action::yield || !has_started(me));
  ENSURE(action != Action::discard || !has_started(me));
  ENSURE(action != Action::discard || self.data == Self::Data::unused || me.members.empty());
}

}  // namespace

Decision decide(const Self& self, const Probe& probe) {
  ENSURE(!self.has_data() || !self.report.is_forced || !has_started(self.report));
  const Facts facts = facts_of(self, probe);
  const auto [rule, other] = first_match(facts.me, facts.others);
  check_action(self, rule->action);
  Decision decision{.action = rule->action,
                    .rule = rule->name,
                    .is_mistake = rule->cause == Rule::Cause::mistake,
                    .overruled = overruled_now(self, facts)};
  if (rule->reason != nullptr) {
    decision.reason = rule->reason({self, probe, facts, other});
    decision.reason.append(" (rule ").append(rule->name).append(")");
  }
  if (rule->action == Action::join) name_cluster(facts, decision);
  return decision;
}

bool must_ask_first(const Self& self) {
  const Running& me = self.report;
  if (me.join.empty() && whom_to_ask(self).empty()) return false;
  return me.is_forced || shape_of(me) != Shape::several || self.data == Self::Data::restored ||
         me.members.empty() || differs_from_data(me);
}

// A forced member does not ask its former peers: it may be a copy that is meant to run beside them.
// A sole voter asks its learners until it serves, because one of them may have taken over.
// A member asks a caller, because it may be a cluster's first machine that has lost its disk.
std::vector<Url> whom_to_ask(const Self& self) {
  const Running& me = self.report;
  std::vector<Url> urls;
  if (me.is_forced) return urls;
  const bool is_new = self.data == Self::Data::listed || self.data == Self::Data::restored;
  if (is_new || me.members.empty()) urls = self.listed;
  const bool is_back = shape_of(me) == Shape::sole_voter && me.phase != Running::Phase::serving;
  const bool is_suspect = is_new || is_back || self.is_rejected || differs_from_data(me);
  if (shape_of(me) != Shape::last) urls.insert(urls.end(), self.caller.begin(), self.caller.end());
  if (!stands_alone(me) && (is_suspect || !me.join.empty())) add_peer_urls(me.members, urls);
  return urls;
}

}  // namespace quorate::bootstrap
