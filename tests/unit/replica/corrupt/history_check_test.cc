// A member whose history is not the cluster's does not serve.
#include <doctest/doctest.h>

#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;
using raft::MessageType;

namespace {

// A member at revision 2 that has just published itself.
struct Starting {
  Starting() {
    follow(member);
    send_entries(member, {foreign_put(RequestId{1}, "colour", "green")});
    member.run();
    member.options.config.checks_history_at_start = true;
    member.restart();
    publish();
    member.replica->hash_kv({}, [&](const Result<KvHash>& hash) { own = hash.value(); });
    member.run();
    REQUIRE_FALSE(member.is_ready);
  }

  void publish() {
    raft::Message heartbeat = from_leader(MessageType::heartbeat);
    heartbeat.commit = member.replica->node().commit_index();
    member.replica->receive(heartbeat);
    member.run();
    send_entries(member, take_forwarded(member));
    position = member.replica->position();
  }
  void responds(std::uint64_t voter, const Result<std::optional<Position>>& with) {
    member.peers.respond(voter, with);
    member.run();
  }
  void hashes(std::uint64_t voter, const Result<KvHash>& to) {
    REQUIRE(member.peers.hasher.size() == 1);
    REQUIRE(member.peers.hasher[0].member == MemberId{voter});
    std::exchange(member.peers.hasher, {})[0].done(to);
    member.run();
  }
  [[nodiscard]] KvHash other_hash() const {
    return {own.at, own.compacted, own.newest, own.value + 1};
  }
  [[nodiscard]] bool has_halted() const {
    return member.tasks.halted.starts_with("found data inconsistency with peers");
  }

  HandMember member{one_of_three()};
  std::optional<Position> position;
  KvHash own;
};

class UnreadableBackend final : public BackendPort {
  void write(BackendBatch /*batch*/, Callback<void(const BackendWritten&)> /*written*/) override {}
  void drop(mvcc::RowSet /*rows*/, Callback<void(const BackendWritten&)> /*done*/) override {}
  void read(std::vector<RowNumber> /*rows*/, RowsRead done) override { done(error_); }
  void scan(const HistoryPart& /*part*/, RowsRead done) override { done(error_); }
  void locate(Revision /*main*/, Callback<void(Result<RowNumber>)> done) override { done(error_); }

  Error error_{Code::data_loss, "page 7 is corrupt"};
};

}  // namespace

TEST_CASE_FIXTURE(Starting, "one voter with the same history makes a majority of three") {
  responds(2, position);
  responds(3, position);
  hashes(2, own);
  CHECK(member.is_ready);
  CHECK(member.peers.hasher.empty());
}

TEST_CASE_FIXTURE(Starting, "when one voter differs, the third decides") {
  responds(2, position);
  responds(3, position);
  hashes(2, other_hash());
  CHECK_FALSE(member.is_ready);
  SUBCASE("the third voter agrees with this member") {
    hashes(3, own);
    CHECK(member.is_ready);
  }
  SUBCASE("the third voter disagrees with this member") {
    hashes(3, other_hash());
    CHECK_FALSE(member.is_ready);
    CHECK(has_halted());
  }
}

TEST_CASE_FIXTURE(Starting, "with one voter that differs and one that is down, the member waits") {
  responds(2, position);
  responds(3, Error{Code::unavailable, "connection refused"});
  hashes(2, other_hash());
  member.tick(5);
  CHECK_FALSE(member.is_ready);
  CHECK_FALSE(has_halted());
  responds(3, position);
  hashes(3, own);
  CHECK(member.is_ready);
}

TEST_CASE_FIXTURE(Starting, "a history that is only the beginning of the other one differs") {
  SUBCASE("the others have a shorter history") {
    position->revision = Revision{1};
  }
  SUBCASE("the others have a longer history") {
    position->revision = Revision{3};
  }
  responds(2, position);
  responds(3, position);
  CHECK(has_halted());
}

TEST_CASE_FIXTURE(Starting, "a voter that lags does not differ") {
  const Position behind{Index{3}, Revision{1}, Revision{-1}};
  responds(2, std::optional{behind});
  responds(3, std::optional{behind});
  CHECK_FALSE(has_halted());
  responds(2, position);
  hashes(2, own);
  CHECK(member.is_ready);
}

TEST_CASE_FIXTURE(Starting, "a voter that is ahead is asked before it can compact its position") {
  responds(2, std::optional{Position{position->applied.next(), Revision{3}, Revision{2}}});
  REQUIRE(member.peers.hasher.size() == 1);
  CHECK(member.peers.hasher[0].at == Revision{3});
  CHECK(member.peers.hasher[0].compacted == Revision{2});
  // The positions are still compared: this member gets there without a compaction.
  responds(3, std::optional{Position{position->applied.next(), Revision{3}, Revision{2}}});
  CHECK_FALSE(has_halted());
  send_entries(member, {foreign_put(RequestId{2}, "colour", "red")});
  member.run();
  CHECK(has_halted());
}

TEST_CASE_FIXTURE(Starting, "a member serves beside voters that cannot compare") {
  for (const std::uint64_t voter : {2, 3}) {
    responds(voter, std::optional<Position>{});
    hashes(voter, Error{Code::unimplemented, "a sum of another kind"});
  }
  CHECK(member.is_ready);
}

TEST_CASE("a starting member that cannot read its own history halts") {
  UnreadableBackend unreadable;
  Starting starting;
  HandMember& member = starting.member;
  member.peers.probes.clear();
  const Ports ports{member.log,     unreadable,    member.peers,
                    member.tasks,   member.tokens, auth::StoreWorld::hash_of,
                    &member.backend};
  member.replica = std::make_unique<Replica>(
      member.options.config, ports,
      member.log.disk.restored(member.backend.applied, member.replica->node().conf_state()), Rng{7},
      member.clock, Log{});
  REQUIRE(member.replica->restore_state(member.backend.state()).has_value());
  member.replica->start([] { FAIL_CHECK("the member is ready"); });
  starting.publish();
  member.run();
  starting.responds(2, starting.position);
  CHECK(member.tasks.halted.starts_with("this member cannot check its history: page 7 is corrupt"));
}

TEST_CASE("an empty initial member does not stand for election while another one holds data") {
  for (const bool is_empty : {true, false}) {
    HandMember member{one_of_three()};
    member.peers.respond(2, std::optional{Position{Index{3}, Revision{1}, Revision{-1}, is_empty}});
    member.tick(25);
    CHECK(member.peers.sent.empty() == !is_empty);
  }
}

TEST_CASE("an empty initial member takes the snapshot of a restored leader, at its own index") {
  HandMember member{one_of_three()};
  raft::Message append = from_leader(MessageType::append);
  append.index = Index{3};
  append.log_term = Term{1};
  member.replica->receive(append);
  member.run();
  const auto response =
      std::ranges::find(member.peers.sent, MessageType::append_response, &raft::Message::type);
  REQUIRE(response != member.peers.sent.end());
  CHECK(response->reject);
  CHECK(response->reject_hint == Index{0});

  HandMember source{one_of_three()};
  follow(source);
  send_entries(source, {foreign_put(RequestId{1}, "restored", "yes")});
  source.run();
  member.backend.received = source.backend.renumbered();
  member.backend.received.applied = Index{3};
  raft::Message snapshot = from_leader(MessageType::snapshot);
  snapshot.snapshot = {Index{3}, Term{1}, member.replica->node().conf_state()};
  member.replica->receive(snapshot);
  append.entries = {{Term{2}, Index{4}, {}, foreign_put(RequestId{2}, "then", "more")}};
  append.commit = Index{4};
  member.replica->receive(append);
  member.run();
  member.backend.loaded(member.backend.state());
  CHECK(member.read_all() == "restored=yes@2 then=more@3");
}

TEST_CASE("a member whose log contradicts its leader halts with advice") {
  HandMember member{one_of_three()};
  follow(member);
  raft::Message message = from_leader(MessageType::heartbeat, 3, 5);
  SUBCASE("the member has lost entries") {
    message.commit = Index{100};
  }
  SUBCASE("the leader has another history") {
    message.type = MessageType::append;
    message.index = Index{4};
    message.log_term = Term{3};
  }
  member.replica->receive(message);
  member.run();
  CHECK(member.tasks.halted.find("restore all from the same snapshot") != std::string::npos);
  CHECK(std::ranges::count(member.peers.sent, MemberId{3}, &raft::Message::to) == 0);
}

TEST_CASE("a starting member does not stand for election while a majority serves without it") {
  for (const bool do_both_serve : {true, false}) {
    HandMember member{one_of_three()};
    Position position = member.replica->position();
    for (int tick = 0; tick < 25; ++tick) {
      position.is_serving = true;
      member.peers.respond(2, std::optional{position});
      position.is_serving = do_both_serve;
      member.peers.respond(3, std::optional{position});
      member.tick();
    }
    CHECK(member.peers.sent.empty() == do_both_serve);
  }
}

TEST_CASE("a starting member halts if its leader lacks entries that it has committed") {
  const auto halts = [](std::uint64_t term, bool is_followed) {
    HandMember member{one_of_three()};
    follow(member);
    member.run();
    member.restart();
    if (is_followed) member.replica->receive(from_leader(MessageType::heartbeat));
    Position leader = member.replica->position();
    leader.leads = Term{term};
    leader.last = Index{4};
    member.peers.respond(2, std::optional{leader});
    return !member.tasks.halted.empty();
  };
  CHECK(halts(2, true));
  CHECK_FALSE(halts(1, true));   // a leader of an older term may lack them
  CHECK_FALSE(halts(2, false));  // it leads a cluster without this member
}
