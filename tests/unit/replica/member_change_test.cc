#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "proto/raft.pb.h"
#include "server/membership/member_json.h"
#include "server/replica/apply/cluster_keys.h"
#include "server/replica/replica.h"
#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

// The result of a change; shared with the callback that the replica holds.
struct ChangeResponse {
  int times = 0;
  std::string error = "none yet";
  std::vector<membership::Member> members;
};
using ChangeResponsePtr = std::shared_ptr<ChangeResponse>;

MembersChanged into(const ChangeResponsePtr& response) {
  return [response](Result<std::vector<membership::Member>> members) {
    ++response->times;
    response->error = members ? "ok" : members.error().message;
    if (members) response->members = *members;
  };
}

ChangeResponsePtr add(HandMember& member, const char* url, membership::MemberKind kind) {
  auto response = std::make_shared<ChangeResponse>();
  member.replica->members().add({*Url::parse(url)}, kind, into(response));
  return response;
}
ChangeResponsePtr add_learner(HandMember& member, const char* url = "http://b:1") {
  return add(member, url, membership::MemberKind::learner);
}
ChangeResponsePtr remove(HandMember& member, MemberId id) {
  auto response = std::make_shared<ChangeResponse>();
  member.replica->members().remove(id, into(response));
  return response;
}
ChangeResponsePtr promote(HandMember& member, MemberId id) {
  auto response = std::make_shared<ChangeResponse>();
  member.replica->members().promote(id, into(response));
  return response;
}
ChangeResponsePtr update(HandMember& member, MemberId id, std::vector<std::string> urls) {
  auto response = std::make_shared<ChangeResponse>();
  member.replica->members().update(id, std::move(urls), into(response));
  return response;
}

// The id of the learner that was added.
MemberId learner_of(const HandMember& member) {
  for (const auto& each : member.replica->state().members().list()) {
    if (each.is_learner) return each.id;
  }
  return {};
}

// The proposal with which member `id` publishes that it has started.
raft::Message publication_of(const HandMember& leader, MemberId id) {
  membership::Member member = *leader.replica->state().members().find(id);
  member.name = "started";
  raft::Message message = from_leader(raft::MessageType::propose, id.value(), 0);
  message.entries.push_back({.data = make_command(published_key(member)).data});
  return message;
}

void settle(HandMember& leader) {
  leader.run();
  respond(leader);
  leader.run_without_backend();
  respond(leader);
}

// These members respond to the roll calls.
void settle_with(HandMember& leader, std::initializer_list<std::uint64_t> present) {
  for (const std::uint64_t id : present) {
    if (!leader.peers.probes.contains(MemberId{id})) continue;
    leader.peers.respond(id, std::optional{leader.replica->position()});
  }
  settle(leader);
}

// The leader of three voters that have started.
struct LeaderOfThree {
  LeaderOfThree() {
    lead_and_respond(member);
    for (const std::uint64_t id : {2, 3}) {
      member.replica->receive(publication_of(member, MemberId{id}));
    }
    settle(member);
  }
  // Member 2 proposes as etcd does, without a pin.
  void forward_addition(std::uint64_t id) {
    membership::Member added;
    added.id = MemberId{id};
    added.peer_urls = {"http://new:" + std::to_string(id)};
    raftpb::ConfChange change;
    change.set_type(raftpb::ConfChangeAddNode);
    change.set_node_id(id);
    change.set_context(membership::to_json(added));
    raft::Message message = from_leader(raft::MessageType::propose, 2, 0);
    message.entries.push_back(
        {.type = raft::EntryType::conf_change, .data = SharedBytes{change.SerializeAsString()}});
    member.replica->receive(message);
  }
  void wait_for_roll_calls() {
    for (int tick = 0; tick < 25; ++tick) settle_with(member, {2, 3});
  }

  HandMember member{one_of_three()};
};

// An update of member `id`, as a member makes it that takes `id` for a learner, or for a voter.
raft::Entry update_entry(MemberId id, membership::MemberKind taken_for) {
  membership::Member member;
  member.id = id;
  member.peer_urls = {"http://c:1"};
  member.is_learner = taken_for == membership::MemberKind::learner;
  raftpb::ConfChange change;
  change.set_type(raftpb::ConfChangeUpdateNode);
  change.set_node_id(id.value());
  change.set_context(membership::to_json(member));
  return {.type = raft::EntryType::conf_change, .data = SharedBytes{change.SerializeAsString()}};
}

// The leader of three voters and a learner that has the whole log.
struct LeaderWithLearner {
  static HandMember::Options options() {
    HandMember::Options out = one_of_three();
    out.config.strict_reconfig_check = false;
    return out;
  }
  LeaderWithLearner() {
    lead_and_respond(member);
    add_learner(member);
    catch_up();
    id = learner_of(member);
    REQUIRE(id != MemberId{});
  }
  void catch_up() {
    for (int round = 0; round < 3; ++round) settle(member);
  }
  void forward_update(membership::MemberKind taken_for) {
    raft::Message message = from_leader(raft::MessageType::propose, 2, 0);
    message.entries = {update_entry(id, taken_for)};
    member.replica->receive(message);
    catch_up();
  }
  [[nodiscard]] const membership::Member& added() const {
    return *member.replica->state().members().find(id);
  }

  HandMember member{options()};
  MemberId id;
};

}  // namespace

TEST_CASE("adding a learner returns once it is applied, and the member remembers the learner") {
  HandMember member;
  member.run();
  const auto added = add_learner(member);
  CHECK(added->times == 0);
  member.run();
  CHECK(added->error == "ok");
  CHECK(added->members.size() == 2);
  CHECK(learner_of(member) != MemberId{});

  const auto put = member.put("k", "v");
  member.run();
  CHECK(put->error() == "ok");

  member.restart();
  member.run();
  CHECK(member.is_ready);
  REQUIRE(learner_of(member) != MemberId{});
  const auto removed = remove(member, learner_of(member));
  member.run();
  CHECK(removed->error == "ok");
  CHECK(removed->members.size() == 1);
}

TEST_CASE("a refused change of the members returns the reason, and changes nothing") {
  HandMember member;
  member.run();
  add_learner(member);
  member.run();
  member.clock.advance(std::chrono::seconds{1});  // the time is part of an id
  const auto second = add_learner(member, "http://c:1");
  member.run();
  CHECK(second->error == "etcdserver: too many learner members in cluster");
  const auto unknown = remove(member, MemberId{99});
  member.run();
  CHECK(unknown->error == "etcdserver: member not found");
  CHECK(member.replica->state().members().size() == 2);
}

TEST_CASE("the last voter cannot be removed, with or without the strict check") {
  HandMember member;
  member.run();
  CHECK(remove(member, MemberId{1})->error ==
        "etcdserver: re-configuration failed due to not enough started members");

  HandMember::Options options = HandMember{}.options;
  options.config.strict_reconfig_check = false;
  HandMember careless{options};
  careless.run();
  const auto removed = remove(careless, MemberId{1});
  careless.run();
  CHECK(removed->error == "removed all voters");
  CHECK(careless.replica->state().members().size() == 1);
}

TEST_CASE("a learner without any of the log is not promoted, and neither is a voter") {
  HandMember member;
  member.run();
  add_learner(member);
  member.run();
  CHECK(promote(member, learner_of(member))->error ==
        "etcdserver: can only promote a learner member which is in sync with leader");
  const auto voter = promote(member, MemberId{1});
  const auto unknown = promote(member, MemberId{99});
  member.run();
  CHECK(voter->error == "etcdserver: can only promote a learner member");
  CHECK(unknown->error == "etcdserver: member not found");
}

TEST_CASE("a learner that gets another address stays a learner") {
  HandMember member;
  member.run();
  add_learner(member);
  member.run();
  const MemberId id = learner_of(member);
  const auto updated = update(member, id, {"http://c:1", "no url"});
  member.run();
  CHECK(updated->error == "ok");
  const auto* now = member.replica->state().members().find(id);
  CHECK(now->is_learner);
  CHECK(now->peer_urls == std::vector<std::string>{"http://c:1", "no url"});
}

TEST_CASE("a change that does not commit fails at its deadline, or at the stop") {
  HandMember member;
  member.run();
  const auto lost = add_learner(member);
  member.flush();  // never durable
  member.tick(static_cast<int>(member.options.config.request_timeout_ticks));
  CHECK(lost->error == "etcdserver: request timed out");

  const auto waiting = remove(member, MemberId{99});
  CHECK(waiting->times == 0);
  member.replica->stop();
  CHECK(waiting->error == "etcdserver: server stopped");
  CHECK(add_learner(member)->error == "etcdserver: server stopped");
  CHECK(lost->times == 1);
}

TEST_CASE("with one of three dead, only the changes that cannot cost the quorum are made") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  for (const std::uint64_t id : {2, 3}) {
    member.replica->receive(publication_of(member, MemberId{id}));
  }
  settle(member);
  const auto outcome = [&](const ChangeResponsePtr& change) {
    for (int tick = 0; tick < 25 && change->times == 0; ++tick) settle_with(member, {2});
    return change->error;
  };
  const std::string unhealthy = "etcdserver: unhealthy cluster";
  CHECK(outcome(add(member, "http://d:1", membership::MemberKind::voter)) == unhealthy);
  CHECK(outcome(remove(member, MemberId{2})) == unhealthy);
  CHECK(outcome(remove(member, MemberId{1})) == unhealthy);
  CHECK(outcome(add_learner(member)) == "ok");
  // The learner has the whole log, but no longer responds.
  CHECK(outcome(promote(member, learner_of(member))) == unhealthy);
  CHECK(outcome(remove(member, MemberId{3})) == "ok");
}

TEST_CASE("a change whose caller goes during the roll call is not made") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  for (const std::uint64_t id : {2, 3}) {
    member.replica->receive(publication_of(member, MemberId{id}));
  }
  settle(member);
  const auto removed = remove(member, MemberId{3});
  member.replica->proposer().withdraw(member.replica->proposer().last_proposed());
  member.peers.respond(2, std::optional{member.replica->position()});
  for (int round = 0; round < 3; ++round) settle(member);
  CHECK(removed->error == "etcdserver: request canceled");
  CHECK(removed->times == 1);
  CHECK(member.replica->state().members().size() == 3);
}

TEST_CASE_FIXTURE(LeaderOfThree, "the leader checks an etcd's change against the one before it") {
  for (const std::uint64_t id : {4, 5}) {
    forward_addition(id);
    wait_for_roll_calls();
    REQUIRE(member.replica->state().members().size() == id);
  }
  const Index last = member.replica->node().last_index();
  forward_addition(6);  // three running voters are no majority of six
  wait_for_roll_calls();
  CHECK(member.replica->node().last_index() == last);
}

TEST_CASE_FIXTURE(LeaderOfThree, "the leader refuses its own change if another overtakes it") {
  const auto own = add(member, "http://d:1", membership::MemberKind::voter);
  forward_addition(4);
  wait_for_roll_calls();
  CHECK(own->error == "etcdserver: unhealthy cluster");
  CHECK(member.replica->state().members().size() == 4);
}

TEST_CASE_FIXTURE(LeaderOfThree, "a change that waits for its check ends with the leader's term") {
  forward_addition(4);
  member.flush();
  member.replica->receive(from_leader(raft::MessageType::heartbeat, 2, 9));
  member.peers.respond(2, std::optional{member.replica->position()});
  member.peers.respond(3, std::optional{member.replica->position()});
  member.flush();
  CHECK(take_forwarded(member).empty());
}

TEST_CASE("the proposer's limit on learners holds on every member") {
  for (const std::size_t limit : {0, 1}) {
    HandMember::Options options = one_of_three();
    options.config.learners_max = limit;
    HandMember proposer{options};
    options.config.learners_max = 1 - limit;
    HandMember other{options};
    follow(proposer);
    follow(other);
    add_learner(proposer);
    proposer.flush();
    raft::Message append = from_leader(raft::MessageType::append);
    append.index = other.replica->node().last_index();
    append.log_term = Term{2};
    append.commit = append.index.next();
    append.entries = {
        {Term{2}, append.commit, raft::EntryType::conf_change, take_forwarded(proposer).at(0)}};
    other.replica->receive(append);
    other.run();
    CHECK(other.replica->state().members().size() == 3 + limit);
  }
}

TEST_CASE_FIXTURE(LeaderWithLearner, "an update that a promotion overtakes leaves a voter") {
  const auto promoted = promote(member, id);
  member.run_without_backend();
  const auto updated = update(member, id, {"http://c:1"});
  REQUIRE(added().is_learner);
  respond(member);  // commits the promotion before the turn ends
  REQUIRE(promoted->error == "ok");
  catch_up();
  CHECK(updated->error == "ok");
  CHECK(added().peer_urls == std::vector<std::string>{"http://c:1"});
  CHECK_FALSE(added().is_learner);
}

TEST_CASE_FIXTURE(LeaderWithLearner,
                  "an update from a follower that missed a promotion leaves a voter") {
  const auto promoted = promote(member, id);
  catch_up();
  REQUIRE(promoted->error == "ok");
  forward_update(membership::MemberKind::learner);
  CHECK(added().peer_urls == std::vector<std::string>{"http://c:1"});
  CHECK_FALSE(added().is_learner);
}

TEST_CASE_FIXTURE(LeaderWithLearner,
                  "an update from a follower that knows no learner leaves a learner") {
  forward_update(membership::MemberKind::voter);
  CHECK(added().peer_urls == std::vector<std::string>{"http://c:1"});
  CHECK(added().is_learner);
}

TEST_CASE("a committed update is applied unchanged, as etcd applies it") {
  HandMember member{one_of_three()};
  follow(member);
  raft::Message append = from_leader(raft::MessageType::append);
  append.index = member.replica->node().last_index();
  append.log_term = Term{2};
  append.commit = append.index.next();
  append.entries = {update_entry(MemberId{3}, membership::MemberKind::learner)};
  append.entries[0].term = Term{2};
  append.entries[0].index = append.commit;
  member.replica->receive(append);
  member.run();
  CHECK(member.replica->state().members().find(MemberId{3})->is_learner);
}

TEST_CASE("at most 100 membership changes wait") {
  HandMember member;
  member.run();
  for (int i = 0; i < 100; ++i) REQUIRE(update(member, MemberId{1}, {"http://a:1"})->times == 0);
  for (const auto kind : {membership::MemberKind::learner, membership::MemberKind::voter}) {
    CHECK(add(member, "http://b:1", kind)->error == "etcdserver: too many requests");
  }
}
