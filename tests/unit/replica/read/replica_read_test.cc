// Reads that wait to be linearizable.
#include <doctest/doctest.h>

#include "server/replica/apply/translate.h"
#include "server/replica/read/pinned_job.h"
#include "tests/unit/replica/hand_member.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

HandMember::Options with(std::set<std::uint64_t> voters, std::size_t cache_bytes = 16 << 20) {
  HandMember::Options options = HandMember{}.options;
  options.voters = std::move(voters);
  options.config.cache_bytes_max = cache_bytes;
  return options;
}

class TxnJob final : public PinnedJob {
 public:
  TxnJob(Replica& replica, const mvcc::TxnOp& op)
      : PinnedJob{replica.reads().context()}, run_{replica.store(), op, 0} {}

  bool has_succeeded = false;

 private:
  mvcc::Progress advance(mvcc::Effort& effort, mvcc::WantedRows& wanted) override {
    const mvcc::Progress progress = run_.advance(effort, wanted);
    if (progress == mvcc::Progress::done) has_succeeded = run_.take_outcome()->succeeded;
    return progress;
  }
  void on_failed(const Error& /*error*/) override {}

  mvcc::TxnRun run_;
};

// The contexts of the heartbeats sent since the last call to confirm the leadership.
std::vector<SharedBytes> questions(HandMember& member) {
  std::vector<SharedBytes> asked;
  for (const auto& message : member.peers.sent) {
    if (!message.context.empty()) asked.push_back(message.context);
  }
  member.peers.sent.clear();
  return asked;
}

// Delivers a message from member 2, the other voter.
void hear(HandMember& member, raft::MessageType type, std::uint64_t term, Index index = {},
          SharedBytes context = {}) {
  raft::Message message;
  message.type = type;
  message.from = MemberId{2};
  message.to = MemberId{1};
  message.term = Term{term};
  message.index = index;
  message.context = std::move(context);
  member.replica->receive(std::move(message));
}

// Makes member 1 the leader of {1, 2}. Both members then hold its whole log.
void lead(HandMember& member) {
  member.run();
  while (member.replica->raft_status().role == raft::Role::follower) member.tick();
  const std::uint64_t term = member.replica->raft_status().term.value();
  hear(member, raft::MessageType::pre_vote_response, term + 1);
  member.run();
  hear(member, raft::MessageType::vote_response, term + 1);
  member.run();
  REQUIRE(member.replica->raft_status().role == raft::Role::leader);
  hear(member, raft::MessageType::append_response, term + 1, member.log.disk.last_index());
  member.run();
}

}  // namespace

TEST_CASE("a lone member's read goes ahead at the end of the turn") {
  HandMember member;
  member.run();
  const auto read = member.confirm_read();
  CHECK(read->error == "none yet");
  member.flush();
  CHECK(read->error == "ok");
}

TEST_CASE("a proposal from a reader's callback does not wait for a tick") {
  HandMember member;
  member.run();
  ResponsePtr put;
  member.replica->reads().confirm([&](const Status& /*status*/) { put = member.put("k", "v"); });
  member.flush();
  REQUIRE(put != nullptr);
  CHECK(!member.tasks.waiting.empty());  // another turn, at once
  member.run_without_backend();
  CHECK(put->error() == "ok");
}

TEST_CASE("a read waits until everything committed before it is applied") {
  HandMember member{with({1}, 0)};
  member.run();
  (void)member.put("k", "old");
  member.run();
  const auto txn = member.txn(put_if_value("k", "old", "new"));
  member.flush();
  member.log.sync_one();
  const auto read = member.confirm_read();
  member.flush();
  CHECK(read->error == "none yet");
  member.backend.read_one();
  CHECK(txn->error() == "ok");
  CHECK(read->error == "ok");
}

TEST_CASE("a leader's reads wait for one shared confirmation of its leadership") {
  HandMember member{with({1, 2})};
  lead(member);
  const std::uint64_t term = member.replica->raft_status().term.value();
  (void)questions(member);
  const auto first = member.confirm_read();
  const auto second = member.confirm_read();
  member.flush();
  CHECK(first->error == "none yet");
  const auto asked = questions(member);
  REQUIRE(asked.size() == 1);

  const auto third = member.confirm_read();  // too late for this round of heartbeats
  member.flush();
  CHECK(questions(member).empty());
  hear(member, raft::MessageType::heartbeat_response, term, {}, asked[0]);
  CHECK(first->error == "ok");
  CHECK(second->error == "ok");
  CHECK(third->error == "none yet");
  member.flush();
  const auto again = questions(member);
  REQUIRE(again.size() == 1);
  CHECK(again[0] != asked[0]);
}

TEST_CASE("a read request without a response is repeated until its readers time out") {
  HandMember member{with({1, 2})};
  member.options.config.raft.check_quorum = false;
  member.options.config.request_timeout_ticks = 12;
  member.restart();
  lead(member);
  const auto read = member.confirm_read();
  member.flush();
  (void)questions(member);
  member.tick(5);
  CHECK(read->error == "none yet");
  CHECK_FALSE(questions(member).empty());
  member.tick(7);
  CHECK(read->error == "etcdserver: request timed out");
}

TEST_CASE("without a leader a read waits for one, and is told when its time is up") {
  HandMember member{with({1, 2})};
  member.run();
  const auto read = member.confirm_read();
  member.tick(69);
  CHECK(read->error == "none yet");
  member.tick(1);
  CHECK(read->error == "etcdserver: request timed out");
}

TEST_CASE("a read that asked the old leader is confirmed by the new one") {
  HandMember member{with({1, 2})};
  lead(member);
  const std::uint64_t term = member.replica->raft_status().term.value();
  const auto read = member.confirm_read();
  member.flush();
  hear(member, raft::MessageType::heartbeat, term + 1);
  member.run();
  const auto question =
      std::ranges::find(member.peers.sent, raft::MessageType::read_index, &raft::Message::type);
  REQUIRE(question != member.peers.sent.end());
  CHECK(read->times == 0);
  member.replica->receive({.type = raft::MessageType::read_index_response,
                           .to = MemberId{1},
                           .from = MemberId{2},
                           .term = Term{term + 1},
                           .index = member.replica->applied(),
                           .entries = question->entries});
  CHECK(read->times == 0);  // the new leader has not matched this member's log yet
  member.replica->receive({.type = raft::MessageType::heartbeat,
                           .to = MemberId{1},
                           .from = MemberId{2},
                           .term = Term{term + 1},
                           .commit = member.replica->node().commit_index()});
  CHECK(read->error == "ok");
}

TEST_CASE("a transaction compares more rows than memory may hold") {
  constexpr int kRows = 8;
  HandMember::Options options = HandMember{}.options;
  options.config.cache_bytes_max = 5'000;  // four rows
  HandMember member{options};
  member.run();
  const std::string value(1000, 'v');
  etcdserverpb::TxnRequest txn;
  for (int i = 0; i < kRows; ++i) {
    const std::string key = "k" + std::to_string(i);
    (void)member.put(key, value);
    auto* compare = txn.add_compare();
    compare->set_key(key);
    compare->set_target(etcdserverpb::Compare::VALUE);
    compare->set_value(value);
  }
  member.run();
  SUBCASE("the transaction writes, and all rows are in the page cache") {
    member.backend.last_resident = RowNumber{kRows};
    txn.add_success()->mutable_request_put()->set_key("done");
    const auto response = member.txn(txn);
    member.run();
    REQUIRE(response->is_there());
    CHECK(member.read_all().find("done=") != std::string::npos);
  }
  SUBCASE("the transaction writes") {
    auto* put = txn.add_success()->mutable_request_put();
    put->set_key("done");
    const auto response = member.txn(txn);
    member.run();
    REQUIRE(response->is_there());
    CHECK(member.read_all().find("done=") != std::string::npos);
  }
  SUBCASE("the transaction only reads") {
    const mvcc::TxnOp op = to_op(txn);
    const auto job = std::make_shared<TxnJob>(*member.replica, op);
    job->run();
    member.run();
    CHECK(job->has_succeeded);
  }
}
