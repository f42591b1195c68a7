// Simulates `member replace` on a model of a cluster. Between any two steps, machines fail and come
// back, the leader changes, a call gets lost, or the command is interrupted and run again.
#include "ctl/v3/members/replace_plan.h"

#include <algorithm>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/unit/common/test_seed.h"

namespace quorate::ctl::v3 {
namespace {

class ReplacedCluster {
 public:
  explicit ReplacedCluster(std::uint64_t seed) : rng_{seed} {
    for (std::uint64_t id = 1, size = rng_.chance(1, 2) ? 3 : 5; id <= size; ++id) {
      const std::string name = "m" + std::to_string(id);
      members_.push_back({id, name, {"http://" + name}, false, true, false, true});
    }
    wish_ = {"m1", "fresh", {}};
    if (rng_.chance(1, 2)) wish_.new_urls = {rng_.chance(1, 3) ? "http://m1" : "http://fresh"};
    initial_members_ = members_.size();
    members_[rng_.below(initial_members_)].leads = true;
  }

  void inject_fault() {
    SeenMember& member = members_[rng_.below(members_.size())];
    if (rng_.chance(1, 3)) member.responds = !member.responds && !member.name.empty();
    // The leader may hear a member that the command cannot reach.
    member.is_unreachable = !member.responds && rng_.chance(2, 3);
    member.has_caught_up = member.responds && rng_.chance(2, 3);
    if (rng_.chance(1, 8)) elect(member.id);
  }
  void heal() {
    for (SeenMember& member : members_) {
      if (member.id != kOld) member.responds = member.has_caught_up = !member.name.empty();
      if (member.responds) member.is_unreachable = false;
    }
  }

  // The command keeps no state, so each call may be that of a new run. Returns true when done.
  bool step() {
    settle_leader();
    const auto step = next_step(members_, wish_);
    REQUIRE(step.has_value());
    if (step->kind == Kind::remove) check_removal(step->member);
    if (step->kind == Kind::move_leader) CHECK(may_lead(step->member));
    if (has_quorum(0) && rng_.chance(3, 4)) carry_out(*step);
    return step->kind == Kind::done;
  }

  void check_end() const {
    CHECK(members_.size() == initial_members_);
    CHECK(std::ranges::count(members_, kOld, &SeenMember::id) == 0);
    CHECK(std::ranges::count(members_, "fresh", &SeenMember::name) == 1);
    CHECK(std::ranges::none_of(members_, &SeenMember::is_learner));
  }

 private:
  using Kind = ReplaceStep::Kind;
  static constexpr std::uint64_t kOld = 1;
  static constexpr std::uint64_t kNew = 9;

  static bool may_lead(const SeenMember& member) { return member.responds && !member.is_learner; }

  [[nodiscard]] bool has_quorum(std::uint64_t without) const {
    int balance = 0;
    for (const SeenMember& member : members_) {
      if (member.id != without && !member.is_learner) balance += member.responds ? 1 : -1;
    }
    return balance > 0;
  }
  void elect(std::uint64_t id) {
    for (SeenMember& member : members_) member.leads = member.id == id;
  }
  void settle_leader() {
    auto leader = std::ranges::find_if(members_, &SeenMember::leads);
    if (leader == members_.end() || !may_lead(*leader)) {
      leader = std::ranges::find_if(members_, may_lead);
    }
    elect(has_quorum(0) ? leader->id : 0);
  }

  void check_removal(const SeenMember& old) const {
    CHECK(old.id == kOld);
    CHECK(has_quorum(kOld));
    CHECK(!old.leads);
    const bool is_in_the_way = old.peer_urls == wish_.new_urls;
    const bool has_successor = members_.back().id == kNew && !members_.back().is_learner;
    CHECK((old.is_unreachable || is_in_the_way || has_successor));
  }

  void carry_out(const ReplaceStep& step) {
    const auto member = std::ranges::find(members_, step.member.id, &SeenMember::id);
    if (step.kind == Kind::add) members_.push_back({kNew, "", wish_.new_urls, true});
    if (step.kind == Kind::await_join) members_.push_back({kNew, "", {"http://fresh"}, true});
    if (step.kind == Kind::await_start || step.kind == Kind::await_join) {
      members_.back().name = "fresh";
      members_.back().responds = true;
      members_.back().is_unreachable = false;
    }
    if (step.kind == Kind::promote && member->has_caught_up) member->is_learner = false;
    if (step.kind == Kind::move_leader) elect(member->id);
    if (step.kind == Kind::remove) members_.erase(member);
  }

  Rng rng_;
  std::vector<SeenMember> members_;
  std::size_t initial_members_ = 0;
  Replacement wish_;
};

TEST_CASE("only a quota that is known to be too small stops a replacement") {
  const auto step_with = [](std::int64_t leader_quota, std::int64_t learner_quota) {
    const SeenMember leader{1, "old", {}, false, true, true, true, false, {}, leader_quota, 100};
    const SeenMember learner{2, "new", {}, true, true, false, false, false, {}, learner_quota, 0};
    return next_step({leader, learner}, {"old", "new", {}})->kind;
  };
  CHECK(step_with(200, 50) == ReplaceStep::Kind::lacks_quota);
  CHECK(step_with(-1, 50) == ReplaceStep::Kind::lacks_quota);
  CHECK(step_with(200, 150) == ReplaceStep::Kind::promote);
  CHECK(step_with(50, 50) == ReplaceStep::Kind::promote);
  CHECK(step_with(0, 50) == ReplaceStep::Kind::promote);
  CHECK(step_with(200, 0) == ReplaceStep::Kind::promote);
}

TEST_CASE("a replacement never costs the quorum, and ends once the other members are well") {
  for (const std::uint64_t seed : test_seeds(3000)) {
    INFO("again: QUORATE_SEED=", seed, " ctl_test -tc='a replacement never costs*'");
    ReplacedCluster cluster{seed};
    bool is_done = false;
    for (std::uint64_t left = seed % 30; left > 0 && !is_done; --left) {
      cluster.inject_fault();
      is_done = cluster.step();
    }
    for (int left = 100; left > 0 && !is_done; --left) {
      cluster.heal();
      is_done = cluster.step();
    }
    REQUIRE(is_done);
    cluster.check_end();
  }
}

TEST_CASE("a voter counts as new only if it is young and makes the number of voters even") {
  std::vector<SeenMember> members;
  for (std::uint64_t id = 1; id <= 4; ++id) {
    members.push_back(
        {.id = id, .name = "m" + std::to_string(id), .peer_urls = {}, .responds = true});
  }
  CHECK(check_first_run(members, {"m1", "m2", {}}).has_value());
  CHECK(!check_first_run(members, {"m2", "m2", {}}));
  SUBCASE("the voter has run for long") {
    members[1].uptime = std::chrono::hours{25};
  }
  SUBCASE("three members vote") {
    members.pop_back();
  }
  CHECK(!check_first_run(members, {"m1", "m2", {}}));
}

}  // namespace
}  // namespace quorate::ctl::v3
