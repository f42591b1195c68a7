// Holds the decision against its invariants, for every state of this machine and every probe of
// scenes.h. The invariants use the scenes' own terms, and none of the decision's facts.
#include <algorithm>
#include <array>
#include <fstream>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <doctest/doctest.h>

#include "server/bootstrap/decision/facts.h"
#include "server/bootstrap/decision/rules.h"
#include "tests/unit/bootstrap/scenes.h"

using namespace quorate;
using namespace quorate::bootstrap;
using namespace quorate::bootstrap::scenes;

namespace {

using Data = Self::Data;
using Mine = Own::Oddity;
using Its = Seen::Oddity;
using What = Seen::What;

struct Outcome {
  const Own& me;
  const Seen& it;
  const Decision& decision;

  // ---- This machine
  bool has_data = me.self.has_data();
  bool has_join = !me.self.report.join.empty();
  bool is_starting = has_data && me.state <= State::yielding;
  bool is_running = has_data && !is_starting;
  bool has_served = me.state >= State::leaderless;
  bool lacks_leader = me.state == State::started || me.state == State::leaderless;
  bool is_forced = me.state == State::forced;
  bool is_alone = is_forced || me.list <= List::last;
  bool needs_no_vote = is_forced || me.list <= List::sole_voter;
  bool is_plain = me.oddity == Mine::none && me.self.data == Data::used;
  bool lists_peer = me.list >= List::sole_voter && me.list <= List::three;

  // ---- The other machine
  bool sees_member = it.what == What::member;
  bool has_other_name = me.oddity == Mine::named && it.oddity == Its::green;
  bool sees_same_id = sees_member && it.is_same_cluster && !has_other_name;
  bool sees_peer = sees_same_id && it.id == 2;
  bool it_lists_me =
      it.id == 1 ? it.list != List::empty : it.list >= List::sole_voter && it.list <= List::three;
  bool it_has_removed_me =
      sees_peer && it.oddity != Its::etcd && (it.list == List::last || it.list == List::grown);
  bool it_serves = it.state == State::serving && it.oddity != Its::etcd;

  // ---- The decision
  [[nodiscard]] bool is(Action action) const { return decision.action == action; }
  [[nodiscard]] bool gives_up() const {
    return is(Action::refuse) || is(Action::removed) || is(Action::discard);
  }
  [[nodiscard]] bool says(const char* words) const {
    return decision.reason.find(words) != std::string::npos;
  }
};

struct Invariant {
  const char* description;
  bool (*applies)(const Outcome&);
  bool (*holds)(const Outcome&);
};

using O = const Outcome&;
constexpr auto kRefuses = [](O o) { return o.is(Action::refuse); };
constexpr auto kStaysOut = [](O o) { return !o.is(Action::start); };
constexpr auto kGoesOn = [](O o) { return !o.gives_up(); };

constexpr std::array kWithoutData{
    Invariant{"a machine without data only joins or waits",
              [](O o) { return o.me.self.data == Data::none; },
              [](O o) { return o.is(Action::join) || o.is(Action::wait); }},
    Invariant{"it has no complaint while no member responds",
              [](O o) { return o.me.self.data == Data::none && o.it.probe.running.empty(); },
              [](O o) { return o.is(Action::wait) && o.decision.reason.empty(); }},
    Invariant{
        "it joins the one cluster that fits, and reports one that does not",
        [](O o) {
          return o.me.self.data == Data::none && o.sees_member && o.it.state != State::yielding;
        },
        [](O o) {
          const bool wants_other = o.me.self.report.cluster != ClusterId{} && !o.it.is_same_cluster;
          if (o.has_other_name || wants_other) return o.says("Correct the token");
          return o.is(Action::join) && o.decision.cluster == o.it.probe.running[0].cluster;
        }},
    Invariant{"it joins neither of two clusters",
              [](O o) {
                return o.me.self.data == Data::none && o.me.self.report.cluster == ClusterId{} &&
                       o.it.what == What::two_clusters && o.it.state != State::yielding;
              },
              [](O o) { return o.is(Action::wait) && o.says("several clusters"); }},
    Invariant{"an initial member starts, unless it has run or a restored member is loading",
              [](O o) { return o.me.self.data == Data::listed && o.it.oddity != Its::with_peers; },
              [](O o) {
                if (!o.it_lists_me) return o.is(Action::start) && o.decision.reason.empty();
                if (o.it.oddity != Its::fresh) return o.is(Action::refuse);
                return o.is(o.it.state <= State::forced ? Action::wait : Action::start);
              }},
};

constexpr std::array kOfIdentity{
    Invariant{"only data without content is deleted, and only to join or bootstrap",
              [](O o) { return o.is(Action::discard); },
              [](O o) {
                return o.is_starting && (o.has_join || o.me.oddity == Mine::expects_others) &&
                       (o.me.self.data == Data::unused || o.me.list == List::empty);
              }},
    Invariant{"an unused server makes way for a bootstrap, and for a cluster that works",
              [](O o) {
                const bool can_join = o.has_join && o.it_serves && !o.has_other_name;
                return o.me.self.data == Data::unused && o.me.list == List::single &&
                       !o.is_forced && (can_join || o.me.oddity == Mine::expects_others);
              },
              [](O o) { return o.is(Action::discard); }},
    Invariant{"a forgotten --force-new-cluster removes no members",
              [](O o) { return o.me.oddity == Mine::was_forced && o.me.list > List::last; },
              kRefuses},
    Invariant{
        "no member starts on another member's directory",
        [](O o) { return o.me.oddity == Mine::flags_of_peer && o.lists_peer && !o.is_forced; },
        kRefuses},
    Invariant{"a restored member does not enter the cluster from before",
              [](O o) {
                return o.me.self.data == Data::restored && !o.is_alone && o.it_lists_me &&
                       o.it.oddity != Its::fresh;
              },
              kRefuses},
    Invariant{"no member starts while a process with its ids runs at its peer URL",
              [](O o) {
                return o.is_starting && o.lists_peer && !o.is_forced && o.sees_same_id &&
                       o.it.id == 1 && o.it.oddity != Its::elsewhere;
              },
              kRefuses},
    Invariant{"no member starts under another name and another peer URL",
              [](O o) { return o.me.oddity == Mine::moved && o.lists_peer && !o.is_forced; },
              kStaysOut},
    Invariant{"a removed member never serves; without data, it joins anew",
              [](O o) {
                return o.has_data && o.is_plain && !o.is_alone && !o.has_served &&
                       o.it_has_removed_me;
              },
              [](O o) {
                const bool can_join = o.is_starting && o.me.list == List::empty && o.has_join;
                return o.is(can_join ? Action::discard : Action::removed);
              }},
    Invariant{"a sole voter does not start once its learner has become a voter",
              [](O o) {
                return o.is_starting && !o.is_forced && o.me.list == List::sole_voter &&
                       o.sees_peer && o.it.list == List::three && o.it.state >= State::started;
              },
              kStaysOut},
};

constexpr std::array kOfSplitBrain{
    Invariant{"a member that needs no vote never begins to serve beside an unknown leader",
              [](O o) {
                return o.has_data && o.needs_no_vote && !o.has_served &&
                       o.it.what == What::unknown && o.it_serves;
              },
              [](O o) { return o.gives_up() || o.is(Action::yield); }},
    Invariant{"no member starts beside a working group that has its --join",
              [](O o) {
                return o.is_starting && o.has_join && o.sees_member && !o.it.is_same_cluster &&
                       o.it.oddity == Its::same_join && o.it_serves && o.it.list != List::single;
              },
              kStaysOut},
    Invariant{"a forced member exits beside its working cluster",
              [](O o) {
                return o.is_forced && o.is_plain && o.lists_peer && o.sees_peer && o.it_serves &&
                       o.it.oddity == Its::with_peers;
              },
              kRefuses},
    Invariant{"a single server with --join does not start beside a member with data",
              [](O o) {
                return o.is_starting && !o.is_forced && o.me.list == List::single && o.has_join &&
                       o.sees_member && !o.has_other_name && o.it.state != State::yielding;
              },
              kStaysOut},
    Invariant{"it waits for unreachable addresses, unless it has served with that --join",
              [](O o) {
                return o.me.state == State::claiming && o.me.list == List::single && o.has_join &&
                       o.me.oddity != Mine::expects_others &&
                       (o.it.what == What::unreachable || o.it.what == What::unreachable_and_me);
              },
              [](O o) {
                const bool is_first =
                    o.it.what == What::unreachable_and_me && o.me.oddity <= Mine::named;
                const bool may_serve = o.me.self.data == Data::used && is_first;
                return o.is(may_serve ? Action::start : Action::wait);
              }},
    Invariant{"a member that has yielded claims again before it starts",
              [](O o) { return o.me.state == State::yielding && o.needs_no_vote; }, kStaysOut},
};

constexpr std::array kOfAvailability{
    Invariant{"a member starts although its peers are down",
              [](O o) {
                return o.is_starting && o.is_plain && o.me.state != State::yielding &&
                       o.it.probe.running.empty() && o.me.list != List::single;
              },
              [](O o) { return o.is(Action::start); }},
    Invariant{"a sole voter starts beside its standby",
              [](O o) {
                return o.me.state == State::claiming && o.is_plain &&
                       o.me.list == List::sole_voter && o.sees_peer && o.it.list == List::learner &&
                       o.it.state != State::forced;
              },
              [](O o) { return o.is(Action::start); }},
    Invariant{"a standby takes over if nobody has a leader",
              [](O o) {
                return o.is_forced && o.is_plain && o.it.state == State::leaderless &&
                       o.it.oddity != Its::with_peers &&
                       (o.it.what == What::unknown ||
                        (o.sees_member && o.it.list >= List::learner));
              },
              [](O o) { return o.is(Action::start); }},
    Invariant{"a cluster of another name stops nobody who has a leader",
              [](O o) {
                return o.me.state == State::serving && o.has_other_name && !o.it.is_same_cluster;
              },
              kGoesOn},
    Invariant{"a serving member does not exit for a group that has not served yet",
              [](O o) {
                return o.me.state == State::serving && o.is_plain && o.sees_member &&
                       o.it.id == 2 && o.it.state <= State::elected && o.me.list != List::learner;
              },
              kGoesOn},
    Invariant{"a forced member does not stop a majority that has outlived it",
              [](O o) {
                return o.me.oddity == Mine::overruled && o.me.list == List::three && o.has_served &&
                       o.it_has_removed_me && o.it.list == List::last;
              },
              kGoesOn},
};

constexpr std::array kOfMessages{
    Invariant{
        "a refusal, a removal and a mistake have a reason that names the rule",
        [](O o) { return o.gives_up() || o.decision.is_mistake; },
        [](O o) { return o.says(" (rule ") && o.says(std::string{o.decision.rule}.c_str()); }},
    Invariant{"a member without a leader says so", [](O o) { return o.lacks_leader; },
              [](O o) { return !o.decision.reason.empty(); }},
    Invariant{"a member warns of any other cluster that works",
              [](O o) {
                return o.has_data && o.me.state != State::yielding && o.it_serves &&
                       !o.it.is_same_cluster;
              },
              [](O o) { return !o.decision.reason.empty(); }},
    Invariant{"a member that has moved names the command that brings it back",
              [](O o) {
                return o.lacks_leader && o.me.oddity == Mine::other_url && o.lists_peer &&
                       o.it.probe.running.empty();
              },
              [](O o) { return o.says("member update"); }},
    Invariant{"a new member that no leader reaches says so",
              [](O o) {
                return o.lacks_leader && o.is_plain && o.me.list == List::empty && o.sees_peer &&
                       o.it_lists_me && o.it_serves;
              },
              [](O o) { return o.says("can connect"); }},
    Invariant{"a member whose peers have lost their data advises a forced start",
              [](O o) {
                return o.lacks_leader && o.is_plain && o.me.list == List::three &&
                       o.it.what == What::empty_peers;
              },
              [](O o) { return o.says("--force-new-cluster"); }},
};

std::vector<Invariant> all_invariants() {
  std::vector<Invariant> all;
  const auto add = [&](const auto& some) { all.insert(all.end(), some.begin(), some.end()); };
  add(kWithoutData);
  add(kOfIdentity);
  add(kOfSplitBrain);
  add(kOfAvailability);
  add(kOfMessages);
  return all;
}

// The action of one machine that sees only the other. Both have the same --join.
Action action_beside(Running me, Running other) {
  me.join = other.join = {kJoin};
  Probe probe;
  probe.running = {other};
  return decide({.report = me}, probe).action;
}

// Each member that needs no vote, in one of these states, with an older and a newer log.
std::vector<Running> own_majorities(std::uint64_t id, const std::vector<State>& states) {
  std::vector<Running> all;
  for (const State state : states) {
    for (const List list :
         {List::single, List::last, List::grown, List::sole_voter, List::learner, List::three}) {
      if (state != State::forced && list > List::sole_voter) continue;
      all.push_back(report_of(id, list, state));
      all.emplace_back(report_of(id, list, state)).last_index = Index{6};
    }
  }
  return all;
}

}  // namespace

TEST_CASE("the invariants hold in every scene") {
  const std::vector<Invariant> invariants = all_invariants();
  const std::vector<Seen> probes = every_seen();
  std::vector<std::size_t> uses(invariants.size());
  std::set<std::string_view> fired;
  for (const Own& me : every_own()) {
    for (const Seen& it : probes) {
      const Decision decision = decide(me.self, it.probe);
      const Outcome outcome{me, it, decision};
      fired.insert(decision.rule);
      std::size_t* count = uses.data();
      for (const Invariant& each : invariants) {
        const bool applies = each.applies(outcome);
        *count++ += applies ? 1 : 0;
        if (!applies || each.holds(outcome)) continue;
        FAIL("this invariant failed: " << std::string{each.description} << "\nthis machine: "
                                       << described(me) << "\nit sees: " << described(it)
                                       << "\nrule: " << std::string{decision.rule});
      }
    }
  }
  for (std::size_t i = 0; i < invariants.size(); ++i) {
    CHECK_MESSAGE(uses[i] > 0, "no scene tests that " << std::string{invariants[i].description});
  }
  for (const Rule& rule : all_rules()) {
    CHECK_MESSAGE(fired.contains(rule.name), "no scene reaches " << std::string{rule.name});
  }
}

TEST_CASE("the order of the responses does not change the rule") {
  const std::vector<Own> machines = every_own();
  for (const Seen& it : every_seen()) {
    if (it.what != What::two_clusters) continue;
    Probe reversed = it.probe;
    std::ranges::reverse(reversed.running);
    for (const Own& me : machines) {
      if (decide(me.self, it.probe).rule == decide(me.self, reversed).rule) continue;
      FAIL("this invariant failed: " << described(me) << " sees " << described(it));
    }
  }
}

TEST_CASE("of two members that need no vote and start together, one gives way") {
  const std::vector<State> states{State::claiming, State::forced};
  for (const Running& a : own_majorities(1, states)) {
    for (const Running& b : own_majorities(2, states)) {
      // Neither can be the sole voter of the other's group.
      if (are_one_group(a, b) && !a.is_forced && !b.is_forced) continue;
      const std::multiset<Action> both{action_beside(a, b), action_beside(b, a)};
      const std::size_t go_on = both.count(Action::start) + both.count(Action::wait);
      // Each has removed the other, so a person must decide.
      const bool is_mutual = a.removed.contains(b.member) && b.removed.contains(a.member);
      const bool may_both_stop = is_mutual || both.contains(Action::removed);
      REQUIRE_MESSAGE((go_on == 1 || (go_on == 0 && may_both_stop)),
                      "this invariant failed: one of two claimants gives way");
      if (!both.contains(Action::start)) continue;
      // One starts at once only if the other cannot start, whatever it sees later.
      const bool has_single = shape_of(a) == Shape::single || shape_of(b) == Shape::single;
      REQUIRE_MESSAGE(has_single, "this invariant failed: a claimant waits until the other yields");
    }
  }
}

TEST_CASE("of two groups that serve, exactly one exits") {
  for (const Running& a : own_majorities(1, {State::serving})) {
    for (const Running& b : own_majorities(2, {State::serving})) {
      if (are_one_group(a, b)) continue;
      const std::multiset<Action> both{action_beside(a, b), action_beside(b, a)};
      REQUIRE_MESSAGE((both == std::multiset{Action::start, Action::refuse}),
                      "this invariant failed: one of two serving groups exits");
    }
  }
}

TEST_CASE("a member that needs no vote asks first, and a sole voter even without --join") {
  for (const Own& me : every_own()) {
    if (!me.self.has_data() || me.state > State::yielding) continue;
    const bool is_forced = me.state == State::forced;
    const bool has_learner = me.list == List::sole_voter || me.list == List::grown;
    const bool must_ask = me.self.report.join.empty() ? has_learner && !is_forced
                                                      : is_forced || me.list <= List::sole_voter;
    if (must_ask && !must_ask_first(me.self)) FAIL("this invariant failed: " << described(me));
  }
}

TEST_CASE("the default token is not a name") {
  REQUIRE_MESSAGE(cluster_name_in("etcd-cluster\n").empty(), "this invariant failed: no name");
  CHECK(cluster_name_in(" blue\r") == "blue");
}

TEST_CASE("each other machine has one of five kinds") {
  const auto kind_of = [](const Running& other) {
    Probe probe;
    probe.running = {other};
    return classify({.report = report_of(1, List::three, State::serving)}, other, probe);
  };
  CHECK(kind_of(report_of(2, List::three, State::serving)) == Kind::own);
  CHECK(kind_of(report_of(1, List::three, State::serving)) == Kind::twin);
  Running other = report_of(2, List::last, State::serving);
  CHECK(kind_of(other) == Kind::rival);
  other.cluster = ClusterId{8};
  CHECK(kind_of(other) == Kind::stranger);
  CHECK(kind_of({.cluster = {}, .detail = Running::Detail::none}) == Kind::unknown);
}

TEST_CASE("the manual lists the rules in their order") {
  std::ifstream page{PROJECT_ROOT "/docs/reference/details.md"};
  std::string line;
  while (std::getline(page, line) && !line.starts_with("| rule |")) {
  }
  std::getline(page, line);
  for (const Rule& rule : all_rules()) {
    std::getline(page, line);
    REQUIRE_MESSAGE(line.starts_with("| `" + std::string{rule.name} + "` |"), line);
  }
  std::getline(page, line);
  CHECK(line.empty());
}
