// Members that crash at any moment and restart from their disk.
#include <algorithm>
#include <optional>
#include <utility>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/unit/common/test_seed.h"
#include "tests/unit/replica/hand_member.h"
#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

TEST_CASE("a restart applies only the entries that the file does not hold") {
  HandMember member;
  member.run();
  (void)member.put("a", "1");
  (void)member.put("b", "2");
  member.run();
  (void)member.put("a", "3");
  (void)member.put("c", "4");
  member.run_without_backend();
  REQUIRE(member.backend.rows.size() == 2);
  const auto state = member.read_all();
  member.restart();
  member.run();
  CHECK(member.read_all() == state);
  CHECK(member.read_all() == "a=3@4 b=2@3 c=4@5");
  CHECK(member.backend.rows.size() == 4);
  CHECK(member.backend.rows.at(RowNumber{3})->version() == 2);
}

TEST_CASE("a batch that is requested in a command's callback includes that command") {
  HandMember member;
  member.run();
  etcdserverpb::PutRequest request;
  request.set_key("k");
  request.set_value("v");
  const std::string wire = request.SerializeAsString();
  PutView view;
  REQUIRE(parse_put(wire, view));
  bool has_responded = false;
  member.replica->proposer().propose({}, Request{view}, wire,
                                     [&](const Command&, const Result<Applied>&) {
                                       has_responded = true;
                                       member.replica->when_written([] {});
                                     });
  member.run();
  REQUIRE(has_responded);
  member.restart();
  member.run();
  CHECK(member.read_all() == "k=v@2");
  CHECK(member.backend.rows.size() == 1);
}

TEST_CASE("a member starts from only its log, and from a file that holds everything") {
  HandMember member;
  member.run();
  for (int i = 0; i < 10; ++i) (void)member.put("k", std::to_string(i));
  member.run();
  SUBCASE("the file holds nothing") {
    member.backend.rows.clear();
    member.backend.buckets.clear();
    member.backend.applied = {};
  }
  SUBCASE("the file holds everything") {}
  SUBCASE("the file holds everything, and the log is truncated") {
    member.log.disk.release(member.backend.applied);
  }
  for (int times = 0; times < 3; ++times) {
    member.restart();
    member.run();
    CHECK(member.is_ready);
    CHECK(member.read_all() == "k=9@11");
    CHECK(member.backend.rows.size() == 10);
  }
}

TEST_CASE("a command that was not durable is gone after a crash, and never got a response") {
  HandMember member;
  member.run();
  const auto response = member.put("k", "v");
  member.flush();
  REQUIRE(member.log.waiting.size() == 1);
  member.restart();
  member.run();
  CHECK(response->times == 0);
  CHECK(member.read_all().empty());
}

TEST_CASE("after random crashes, every acknowledged write is there at its revision") {
  for (const auto seed : test_seeds(30)) {
    CAPTURE(seed);
    Rng rng{seed};
    HandMember::Options options = HandMember{}.options;
    options.config.cache_bytes_max = rng.chance(1, 2) ? 0 : 1 << 20;
    HandMember member{options};
    member.run();
    std::vector<std::pair<std::string, ResponsePtr>> puts;
    for (int step = 0; step < 400; ++step) {
      switch (rng.below(8)) {
        case 0:
        case 1: {
          const std::string key = "k" + std::to_string(puts.size());
          puts.emplace_back(key, member.put(key, key));
          break;
        }
        case 2:
          member.flush();
          break;
        case 3:
        case 4:
          if (!member.log.waiting.empty()) member.log.sync_one();
          break;
        case 5:
          if (!member.backend.writes.empty()) member.backend.write_one();
          break;
        case 6:
          if (!member.tasks.waiting.empty()) member.tasks.run_one();
          break;
        default:
          if (rng.chance(1, 5)) {
            if (rng.chance(1, 2)) member.log.disk.release(member.log.released);
            member.restart();
          }
      }
    }
    member.run();
    const std::string state = " " + member.read_all() + " ";
    std::size_t responded = 0;
    for (const auto& [key, response] : puts) {
      if (!response->is_there() || !response->result->has_value()) continue;
      ++responded;
      CHECK(state.find(" " + key + "=" + key + "@" + std::to_string(response->revision()) + " ") !=
            std::string::npos);
    }
    CHECK(responded > 10);
  }
}

namespace {

// A follower of member 2 that has restarted, and has asked the other voters for their positions.
struct RestartedVoter {
  RestartedVoter() {
    follow(member);
    member.run();
    member.options.config.raft.has_failover = true;
    member.restart();
    member.run_without_backend();
    member.peers.sent.clear();
  }

  bool has_asked_for_votes() {
    member.run_without_backend();
    return std::ranges::count(std::exchange(member.peers.sent, {}), raft::MessageType::pre_vote,
                              &raft::Message::type) > 0;
  }

  HandMember member{one_of_three()};
  const std::optional<Position> starting = Position{};
};

}  // namespace

TEST_CASE_FIXTURE(RestartedVoter, "a member seeks a leader at once if all voters are starting") {
  member.peers.respond(2, starting);
  CHECK_FALSE(has_asked_for_votes());
  member.peers.respond(3, starting);
  CHECK(has_asked_for_votes());
  CHECK(member.replica->node().term() == Term{2});
}

TEST_CASE_FIXTURE(RestartedVoter, "a member waits for the timeout unless all voters are starting") {
  Position position;
  Result<std::optional<Position>> response = std::optional<Position>{};
  SUBCASE("one runs etcd") {}
  SUBCASE("one is unreachable") {
    response = Error{Code::unavailable, "connection refused"};
  }
  SUBCASE("one serves") {
    position.is_serving = true;
    response = std::optional{position};
  }
  SUBCASE("one leads, but does not serve yet") {
    position.leads = Term{2};
    response = std::optional{position};
  }
  for (std::uint32_t tick = 3; tick < member.options.config.raft.election_ticks; ++tick) {
    member.peers.respond(2, starting);
    member.peers.respond(3, response);
    member.tick();
    CHECK_FALSE(has_asked_for_votes());
  }
}

TEST_CASE_FIXTURE(RestartedVoter, "a starting member that has voted gives its candidate time") {
  for (const std::uint64_t voter : {2, 3}) member.peers.respond(voter, starting);
  REQUIRE(has_asked_for_votes());
  raft::Message request = from_leader(raft::MessageType::vote, 2, 3);
  request.log_term = Term{2};
  request.index = member.replica->node().last_index();
  member.replica->receive(request);
  REQUIRE(member.replica->node().hard_state().vote == MemberId{2});
  member.tick();
  for (const std::uint64_t voter : {2, 3}) member.peers.respond(voter, starting);
  CHECK_FALSE(has_asked_for_votes());
}

TEST_CASE_FIXTURE(RestartedVoter,
                  "a starting member that learns a later term seeks a leader again") {
  for (const std::uint64_t voter : {2, 3}) member.peers.respond(voter, starting);
  REQUIRE(has_asked_for_votes());
  raft::Message refusal = from_leader(raft::MessageType::pre_vote_response, 2, 3);
  refusal.reject = true;
  member.replica->receive(refusal);
  member.tick();
  REQUIRE_FALSE(has_asked_for_votes());
  member.peers.respond(2, starting);
  CHECK(has_asked_for_votes());
}
