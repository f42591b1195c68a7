#include "server/bootstrap/repair/assessment.h"

#include <vector>

#include <doctest/doctest.h>

#include "server/replica/corrupt/hash_tally.h"

namespace quorate::repair {
namespace {

using bootstrap::Running;
using Kind = Assessment::Kind;
constexpr ClusterId kOurs{7};
constexpr ClusterId kForeign{8};

membership::Member member_of(std::uint64_t id) {
  const std::string name = "m" + std::to_string(id);
  return {MemberId{id}, name, {"http://" + name + ":2380"}, {"http://" + name + ":2379"}};
}

Running serving_member(ClusterId cluster, std::uint64_t id, Term leads,
                       const std::vector<membership::Member>& members) {
  return {.cluster = cluster, .member = MemberId{id}, .members = members, .leads = leads};
}

// Member 1 is the corrupt one, and has stopped. All others serve, and member 2 leads.
struct Scene {
  explicit Scene(std::uint64_t size) {
    std::vector<membership::Member> members;
    for (std::uint64_t id = 1; id <= size; ++id) members.push_back(member_of(id));
    for (std::uint64_t id = 2; id <= size; ++id) {
      witnesses.push_back(serving_member(kOurs, id, Term{id == 2 ? 5U : 0U}, members));
    }
  }
  [[nodiscard]] Kind kind() const { return decide(facts, witnesses).kind; }
  [[nodiscard]] std::vector<membership::Member>& listed() { return witnesses[0].members; }

  Facts facts{
      .name = "m1", .peer_urls = member_of(1).peer_urls, .cluster = kOurs, .member = MemberId{1}};
  std::vector<Running> witnesses;
};

enum class State : std::uint8_t { serves, starts, is_unreachable, is_foreign, learns };
constexpr unsigned kStates = 5;

// The digits of `states` give the states of the members from 3 on.
void check_quorum(std::uint64_t size, unsigned states) {
  // By the number of voters: the fewest that can elect a leader.
  constexpr std::size_t kQuorum[] = {0, 1, 2, 2, 3, 3, 4};
  CAPTURE(size);
  CAPTURE(states);
  Scene scene{size};
  std::size_t voters = size;
  std::size_t serving = 1;
  for (std::uint64_t id = 3; id <= size; ++id, states /= kStates) {
    Running& witness = scene.witnesses[id - 2];
    const auto state = static_cast<State>(states % kStates);
    if (state == State::serves) ++serving;
    if (state == State::starts) witness.phase = Running::Phase::started;
    if (state == State::is_unreachable) witness = {};
    if (state == State::is_foreign) witness.cluster = kForeign;
    if (state == State::learns) scene.listed()[id - 1].is_learner = true;
    if (state == State::learns) --voters;
  }
  REQUIRE(scene.kind() == (serving >= kQuorum[voters] ? Kind::repair : Kind::wait));
}

}  // namespace

TEST_CASE("a member is repaired exactly if the serving voters are a quorum without it") {
  unsigned combinations = 1;
  for (std::uint64_t size = 2; size <= 6; ++size, combinations *= kStates) {
    for (unsigned states = 0; states < combinations; ++states) check_quorum(size, states);
  }
}

TEST_CASE("a member keeps its files if it could not join again") {
  Scene scene{4};
  REQUIRE(scene.kind() == Kind::repair);
  SUBCASE("its flags name another peer URL") {
    scene.facts.peer_urls = {"http://localhost:2380"};
    CHECK(scene.kind() == Kind::refuse);
  }
  SUBCASE("another member has its name") {
    scene.listed()[2].name = "m1";
    CHECK(scene.kind() == Kind::refuse);
  }
  SUBCASE("the learner's place is taken") {
    scene.facts.learners_max = 1;
    scene.listed()[3].is_learner = true;
    CHECK(scene.kind() == Kind::wait);
  }
}

TEST_CASE("a corrupt leader that still runs does not count for the quorum") {
  Scene scene{3};
  scene.witnesses.push_back(serving_member(kOurs, 1, Term{6}, scene.listed()));
  CHECK(scene.kind() == Kind::repair);
  scene.witnesses[1].phase = Running::Phase::started;
  CHECK(scene.kind() == Kind::wait);
}

TEST_CASE("a member of etcd does not count for the quorum") {
  Scene scene{3};
  CHECK(scene.kind() == Kind::repair);
  scene.witnesses[1].detail = Running::Detail::members;
  CHECK(scene.kind() == Kind::wait);
}

TEST_CASE(
    "a single member is refused, and one whose cluster is unreachable or has no leader waits") {
  Scene scene{1};
  CHECK(scene.kind() == Kind::wait);
  scene.facts.is_alone = true;
  CHECK(scene.kind() == Kind::refuse);
  Scene leaderless{3};
  leaderless.witnesses[0].leads = {};
  CHECK(leaderless.kind() == Kind::wait);
}

TEST_CASE("another cluster at the same addresses repairs nothing") {
  Scene scene{3};
  for (Running& witness : scene.witnesses) witness.cluster = kForeign;
  CHECK(scene.kind() == Kind::wait);
}

TEST_CASE("a member that has lost its ids finds itself by its name and its peer URLs") {
  Scene scene{3};
  scene.facts.cluster.reset();
  scene.facts.member.reset();
  const Assessment assessment = decide(scene.facts, scene.witnesses);
  CHECK(assessment.kind == Kind::repair);
  CHECK(assessment.cluster == kOurs);
  CHECK(assessment.member == MemberId{1});
  CHECK(assessment.client_urls == std::vector<std::string>{"http://m2:2379", "http://m3:2379"});

  scene.witnesses.push_back(serving_member(kForeign, 2, Term{5}, scene.listed()));
  CHECK(scene.kind() == Kind::wait);
  scene.witnesses.pop_back();
  scene.facts.peer_urls = {"http://elsewhere:2380"};
  CHECK(scene.kind() == Kind::wait);
}

TEST_CASE("a removed member is refused, even if a deposed leader still lists it") {
  Scene scene{5};
  scene.listed().erase(scene.listed().begin());
  scene.witnesses.back().leads = Term{4};
  CHECK(scene.kind() == Kind::refuse);
}

TEST_CASE("a learner is repaired only if it is on its way to a voter") {
  Scene scene{3};
  scene.listed()[0].is_learner = true;
  CHECK(scene.kind() == Kind::refuse);
  scene.facts.is_to_vote = true;
  CHECK(scene.kind() == Kind::repair);
}

TEST_CASE("--read-replica allows the repair of a learner, but not that of a voter") {
  Scene scene{3};
  scene.facts.is_read_replica = true;
  CHECK(scene.kind() == Kind::refuse);
  scene.listed()[0].is_learner = true;
  CHECK(scene.kind() == Kind::repair);
}

TEST_CASE("a quorum is not enough if the operator has to decide") {
  const auto kind_after = [](auto change) {
    Scene scene{3};
    change(scene.facts);
    return scene.kind();
  };
  CHECK(kind_after([](Facts& facts) { facts.name = "m9"; }) == Kind::refuse);
  CHECK(kind_after([](Facts& facts) { facts.is_forced = true; }) == Kind::refuse);
  CHECK(kind_after([](Facts& facts) { facts.is_restored = true; }) == Kind::refuse);
  CHECK(kind_after([](Facts& facts) { facts.has_mixed_files = true; }) == Kind::refuse);
  CHECK(kind_after([](Facts& facts) { facts.kept = 2; }) == Kind::repair);
  CHECK(kind_after([](Facts& facts) { facts.kept = 3; }) == Kind::refuse);
  CHECK(kind_after([](Facts& facts) { facts.has_space = false; }) == Kind::wait);
}

TEST_CASE("a hash is contradicted only by a majority that agrees on a comparable one") {
  const auto hash = [](std::uint32_t value, std::int64_t compacted = 3) {
    return replica::KvHash{Revision{9}, Revision{compacted}, {}, value};
  };
  const auto is_contradicted = [](const replica::KvHash& own,
                                  const std::vector<replica::KvHash>& others, std::size_t voters) {
    replica::HashTally tally;
    std::uint64_t member = 0;
    for (const replica::KvHash& each : others) tally.add(MemberId{++member}, each);
    return tally.contradicts(own, voters);
  };
  CHECK(is_contradicted(hash(1), {hash(2), hash(2)}, 3));
  CHECK(is_contradicted(hash(1), {hash(1), hash(2), hash(2), hash(2)}, 5));
  CHECK(!is_contradicted(hash(1), {hash(1), hash(1)}, 3));
  CHECK(!is_contradicted(hash(1), {hash(2)}, 2));
  CHECK(!is_contradicted(hash(1), {hash(2), hash(3)}, 3));
  CHECK(!is_contradicted(hash(1), {hash(1), hash(2), hash(2)}, 4));
  CHECK(!is_contradicted(hash(1), {hash(2, 4), hash(2, 4)}, 3));
}

TEST_CASE("copies of one backend have one vote, and a backend of unknown origin has none") {
  const auto is_refuted = [](const std::vector<std::uint64_t>& origins, std::size_t voters) {
    replica::HashTally tally;
    std::uint64_t member = 0;
    for (const std::uint64_t origin : origins) {
      tally.add(MemberId{++member}, {Revision{9}, Revision{3}, {}, 2, MemberId{origin}});
    }
    return tally.refutes({Revision{9}, Revision{3}, {}, 1}, voters);
  };
  CHECK(is_refuted({1, 2}, 3));
  CHECK(is_refuted({1, 1, 2, 3}, 5));
  CHECK(!is_refuted({1, 1}, 3));
  CHECK(!is_refuted({1, 0}, 3));
  CHECK(!is_refuted({0, 0}, 3));
  CHECK(!is_refuted({1, 2, 2, 1}, 5));
}

}  // namespace quorate::repair
