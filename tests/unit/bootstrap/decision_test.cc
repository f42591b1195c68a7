// The decision on reports that are out of date or nearly alike, which the simulation seldom makes.
#include "server/bootstrap/decision/decision.h"

#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::bootstrap;

namespace {

using Ids = std::initializer_list<std::uint64_t>;

std::string peer_url_of(std::uint64_t id) {
  return "http://m" + std::to_string(id) + ":2380";
}

Running serving(std::uint64_t id, std::uint64_t leader, Ids members, Ids removed = {}) {
  Running report{.cluster = ClusterId{7},
                 .member = MemberId{id},
                 .name = "m" + std::to_string(id),
                 .peer_urls = {Url::parse(peer_url_of(id)).value()},
                 .leader = MemberId{leader},
                 .leads = Term{id == leader ? 2U : 0U},
                 .process = ProcessId{id},
                 .heard_at = peer_url_of(id)};
  for (const std::uint64_t each : members) {
    membership::Member& member = report.members.emplace_back();
    member.id = MemberId{each};
    member.name = "m" + std::to_string(each);
    member.peer_urls = {peer_url_of(each)};
  }
  for (const std::uint64_t each : removed) report.removed.insert(MemberId{each});
  return report;
}

Action action_of(const Running& self, const std::vector<Running>& heard) {
  Probe probe;
  probe.running = heard;
  return decide({.report = self}, probe).action;
}

}  // namespace

TEST_CASE("a member goes on beside a removed member that still names the leader") {
  const Running self = serving(2, 1, {1, 2, 3}, {4});
  const Running removed = serving(4, 1, {1, 2, 3, 4});
  CHECK(action_of(self, {serving(1, 1, {1, 2, 3}, {4}), removed}) == Action::start);
  CHECK(action_of(self, {removed}) == Action::start);
}

TEST_CASE("a member goes on if all reports are older than the removal of the leader") {
  const Ids all{1, 2, 3, 4};
  CHECK(action_of(serving(2, 4, {1, 2, 3}, {4}), {serving(1, 4, all), serving(2, 4, all),
                                                  serving(3, 4, all), serving(4, 4, all)}) ==
        Action::start);
}

TEST_CASE("the last member goes on if the reports are older than two removals") {
  CHECK(action_of(serving(1, 1, {1}, {2, 3}),
                  {serving(2, 1, {1, 2, 3}), serving(3, 1, {1, 2, 3})}) == Action::start);
}

TEST_CASE("a forced copy that has grown ends only if its original has a leader") {
  Running copy = serving(1, 1, {1, 4}, {2, 3});
  copy.process = ProcessId{9};
  CHECK(action_of(copy, {serving(1, 0, {1, 2, 3})}) == Action::start);
  CHECK(action_of(copy, {serving(1, 2, {1, 2, 3})}) == Action::refuse);
}

TEST_CASE("of two forced copies of one member that each have an absent learner, one ends") {
  const auto copy_with = [](std::uint64_t learner) {
    Running copy = serving(1, 1, {1, learner}, {2, 3});
    copy.members.back().is_learner = true;
    copy.process = ProcessId{learner};
    copy.heard_at = "http://copy" + std::to_string(learner) + ":2380";
    copy.peer_urls = {Url::parse(copy.heard_at).value()};
    return copy;
  };
  CHECK((action_of(copy_with(4), {copy_with(5)}) == Action::refuse) !=
        (action_of(copy_with(5), {copy_with(4)}) == Action::refuse));
}

TEST_CASE(
    "an empty initial member waits only while a restored member of its cluster loads its data") {
  const auto action_beside = [](Running::Phase phase, std::uint64_t term, Ids members) {
    Probe probe;
    Running& other = probe.running.emplace_back(serving(1, 0, members));
    other.phase = phase;
    other.last_term = Term{term};
    const Running me{.cluster = {}, .member = MemberId{2}};
    return decide({.report = me, .data = Self::Data::listed}, probe).action;
  };
  CHECK(action_beside(Running::Phase::claiming, 1, {1, 2, 3}) == Action::wait);
  CHECK(action_beside(Running::Phase::started, 1, {1, 2, 3}) == Action::start);
  CHECK(action_beside(Running::Phase::claiming, 2, {1, 2, 3}) == Action::start);
  CHECK(action_beside(Running::Phase::claiming, 1, {1, 4, 5}) == Action::start);
}

TEST_CASE("a member without a leader advises a forced start only if the others cannot elect one") {
  const auto advises_force = [](Ids empty) {
    Probe probe;
    for (const std::uint64_t id : empty) {
      probe.waiting.push_back({.machine = {{}, "m", {Url::parse(peer_url_of(id)).value()}}});
    }
    const Decision decision = decide({.report = serving(1, 0, {1, 2, 3})}, probe);
    return decision.reason.find("--force-new-cluster") != std::string::npos;
  };
  CHECK(advises_force({2, 3}));
  CHECK_FALSE(advises_force({2}));
  CHECK_FALSE(advises_force({2, 4}));
}

TEST_CASE("a forced member calls the flag refused only if it exits, and not while it waits") {
  const auto forced_beside = [](Ids members, const std::vector<Running>& heard) {
    Self self{.report = serving(1, 0, members)};
    self.report.phase = Running::Phase::claiming;
    self.report.is_forced = true;
    Probe probe;
    probe.running = heard;
    return decide(self, probe);
  };
  const Decision exits =
      forced_beside({1, 2, 3}, {serving(2, 2, {1, 2, 3}), serving(3, 2, {1, 2, 3})});
  CHECK(exits.action == Action::refuse);
  CHECK(exits.reason.starts_with("--force-new-cluster is refused"));

  const Decision waits = forced_beside({1, 2}, {serving(2, 2, {1, 2})});
  CHECK(waits.action == Action::yield);
  CHECK(waits.reason.starts_with("--force-new-cluster waits"));
  CHECK(forced_beside({1, 2}, {serving(2, 0, {1, 2})}).action == Action::start);
}

TEST_CASE("a forced member still ends beside the majority that it has removed") {
  CHECK(action_of(serving(1, 1, {1}, {2, 3}),
                  {serving(2, 2, {1, 2, 3}), serving(3, 2, {1, 2, 3})}) == Action::refuse);
}

TEST_CASE("a member that has outlived a forced one goes on while its only peer restarts") {
  const Running forced = serving(3, 3, {3}, {1, 2});
  const auto decide_beside_forced = [&](const Self& self) {
    Probe probe;
    probe.running = {forced};
    return decide(self, probe);
  };
  Self self{.report = serving(1, 0, {1, 2, 3}), .is_rejected = true};
  CHECK(decide_beside_forced(self).action == Action::removed);
  self.overruled = decide_beside_forced({.report = serving(1, 1, {1, 2, 3})}).overruled;
  CHECK(decide_beside_forced(self).action == Action::start);
}
