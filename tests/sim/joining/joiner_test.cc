// Cases that only a few in a thousand seeds of the simulation reach, or none.
#include "server/bootstrap/join/joiner.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include "tests/unit/common/fake_clock.h"

namespace quorate::join {
namespace {

using namespace std::chrono_literals;
using bootstrap::Running;
using Kind = Step::Kind;

constexpr ClusterId kCluster{9};
constexpr MemberId kLeader{1};
constexpr MemberId kOld{2};

membership::Member member_of(std::uint64_t id, const std::string& name) {
  const std::string host = "http://10.0.0." + std::to_string(id);
  return {MemberId{id}, name, {host + ":2380"}, {host + ":2379"}};
}

Machine machine_at(const std::string& host) {
  return {.name = "b", .peer_urls = {Url::parse("http://" + host + ":2380").value()}};
}

// Member 1 leads, and only it responds. Member 2, at 10.0.0.2, has the joiner's name.
struct Scene {
  explicit Scene(Machine machine) : joiner{std::move(machine), clock} {}

  // One probe, and the list that follows it.
  Step round() {
    (void)joiner.begin_probe();
    bootstrap::Probe probe;
    probe.running = {leader};
    probe.running.insert(probe.running.end(), others.begin(), others.end());
    const Step step = joiner.asked(std::move(probe));
    if (step.kind != Kind::list) return step;
    return joiner.listed(MemberList{kCluster, Term{7}, leader.members});
  }
  Kind after_silence(std::chrono::milliseconds silent) {
    leader.contacts[kOld] = {.silent = silent, .is_heard = true};
    return round().kind;
  }

  FakeClock clock;
  Joiner joiner;
  Running leader{.cluster = kCluster,
                 .member = kLeader,
                 .members = {member_of(1, "a"), member_of(2, "b"), member_of(3, "c")},
                 .leader = kLeader,
                 .leads = Term{7},
                 .learners_max = 1};
  std::vector<Running> others;
};

TEST_CASE("a joiner that takes an earlier id begins in the term of the present leader") {
  Scene scene{machine_at("10.0.0.2")};
  scene.leader.members[1] = {kOld, "", {"http://10.0.0.2:2380"}, {}, true};
  scene.leader.contacts[kOld] = {.silent = 1s};
  CHECK(scene.round().kind == Kind::ask);
  scene.clock.advance(1s);
  const Step step = scene.round();
  CHECK(step.kind == Kind::enter);
  CHECK(step.member == kOld);
  CHECK(step.term == Term{7});
  scene.leader.contacts[kOld].has_acknowledged = true;
  CHECK(scene.round().kind == Kind::remove);
}

TEST_CASE("a joiner removes the member at its own address after five election timeouts") {
  Scene scene{machine_at("10.0.0.2")};
  CHECK(scene.after_silence(4900ms) == Kind::ask);
  CHECK(scene.after_silence(5s) == Kind::remove);
  CHECK(scene.round().member == kOld);
}

TEST_CASE("a joiner removes a namesake elsewhere after sixty election timeouts") {
  Scene scene{machine_at("10.0.0.4")};
  CHECK(scene.after_silence(59900ms) == Kind::ask);
  CHECK(scene.after_silence(60s) == Kind::remove);
}

TEST_CASE("a joiner takes the silence only from the present leader") {
  Scene scene{machine_at("10.0.0.4")};
  REQUIRE(scene.after_silence(1h) == Kind::remove);
  SUBCASE("the leader is deposed") {
    scene.leader.leads = Term{6};
  }
  SUBCASE("the leader has only begun to listen") {
    scene.leader.contacts[kOld] = {};
  }
  scene.clock.advance(2h);
  scene.leader.contacts[kOld].is_heard = false;
  CHECK(scene.round().kind == Kind::ask);
}

TEST_CASE("a joiner is refused if its namesake runs") {
  Scene scene{machine_at("10.0.0.4")};
  REQUIRE(scene.after_silence(0s) == Kind::ask);
  SUBCASE("the leader still hears it") {
    scene.clock.advance(6s);
    REQUIRE(scene.after_silence(0s) == Kind::ask);
    scene.clock.advance(2s);
  }
  SUBCASE("only the joiner hears it") {
    scene.leader.contacts[kOld].silent = 1h;
    scene.others.push_back({.cluster = kCluster, .member = kOld, .members = scene.leader.members});
  }
  const Step step = scene.round();
  CHECK(step.kind == Kind::refuse);
  CHECK(step.member == kOld);
}

TEST_CASE("a joiner does not take the pause of a leader for a sign of its namesake") {
  Scene scene{machine_at("10.0.0.2")};
  scene.clock.advance(20s);  // the leader counts no ticks meanwhile
  for (auto silent = 0s; silent < 5s; ++silent) {
    CHECK(scene.after_silence(silent) == Kind::ask);
    scene.clock.advance(1s);
  }
  CHECK(scene.after_silence(5s) == Kind::remove);
}

TEST_CASE("a joiner never removes a namesake elsewhere that an earlier start has found running") {
  Machine machine = machine_at("10.0.0.4");
  machine.name_taken_by = kOld;
  CHECK(Scene{machine}.after_silence(1h) == Kind::ask);
}

TEST_CASE("a joiner removes nobody if the cluster has no place for its learner") {
  Scene scene{machine_at("10.0.0.2")};
  scene.leader.members[2].is_learner = true;
  CHECK(scene.after_silence(1h) == Kind::ask);
  scene.leader.learners_max = 2;
  CHECK(scene.after_silence(1h) == Kind::remove);
}

TEST_CASE("a joiner waits while its probe shows two clusters") {
  Scene scene{machine_at("10.0.0.2")};
  scene.others.push_back({.cluster = ClusterId{8}, .member = MemberId{5}});
  CHECK(scene.after_silence(1h) == Kind::ask);
  scene.others.clear();
  CHECK(scene.after_silence(1h) == Kind::remove);
}

}  // namespace
}  // namespace quorate::join
