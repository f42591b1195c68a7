#include "server/replica/replica.h"

#include <map>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "server/replica/base/entry_time.h"
#include "server/replica/read/watch_history.h"
#include "tests/unit/replica/hand_member.h"
#include "tests/unit/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;

namespace {

HandMember::Options small(std::size_t cache_bytes = 16 << 20) {
  HandMember::Options options = HandMember{}.options;
  options.config.cache_bytes_max = cache_bytes;
  return options;
}

}  // namespace

TEST_CASE("a lone member leads at once, publishes itself and is ready") {
  HandMember member;
  CHECK_FALSE(member.is_ready);
  member.run();
  CHECK(member.is_ready);
  CHECK(member.replica->raft_status().role == raft::Role::leader);
  CHECK(member.replica->state().members().find(MemberId{1})->name == "one");
  CHECK(member.replica->cluster_version() == "3.5.0");
  CHECK(member.peers.sent.empty());
}

TEST_CASE("a lone member rests unless something waits for a time") {
  HandMember member;
  CHECK_FALSE(member.replica->is_at_rest());  // it stands for election
  member.run();
  member.tick();
  CHECK(member.replica->is_at_rest());

  const auto put = member.put("k", "v");
  member.flush();
  CHECK_FALSE(member.replica->is_at_rest());  // until the put is durable or times out
  member.run();
  REQUIRE(put->error() == "ok");
  CHECK(member.replica->is_at_rest());

  const auto second = member.put("k", "w");
  member.flush();
  member.log.sync_one();
  REQUIRE(second->error() == "ok");
  CHECK_FALSE(member.replica->is_at_rest());  // the backend gets the row with the next tick
  member.tick();
  CHECK(member.replica->is_at_rest());

  const auto lease = member.grant_lease(7);
  member.run();
  member.tick();
  REQUIRE(lease->error() == "ok");
  CHECK_FALSE(member.replica->is_at_rest());
}

TEST_CASE("a leader with followers never rests: they wait for its heartbeats") {
  HandMember member{one_of_three()};
  lead_and_respond(member);
  member.run();
  member.tick();
  CHECK_FALSE(member.replica->is_at_rest());
}

TEST_CASE("a command gets its response once it is durable, and reaches the file afterwards") {
  HandMember member;
  member.run();
  const auto response = member.put("k", "v");
  CHECK(member.log.waiting.empty());  // a turn's commands go together
  member.flush();
  REQUIRE(member.log.waiting.size() == 1);
  CHECK_FALSE(response->is_there());
  CHECK(member.replica->store().revision() == Revision{1});
  member.log.sync_one();
  CHECK(response->error() == "ok");
  CHECK(response->revision() == 2);
  member.flush();
  CHECK(member.backend.writes.empty());  // until the tick
  member.tick();
  REQUIRE(member.backend.writes.size() == 1);
  member.backend.write_one();
  CHECK(member.backend.rows.size() == 1);
  CHECK(response->times == 1);
}

TEST_CASE("the commands of one turn are one write of the log, and get responses in order") {
  HandMember member;
  member.run();
  std::vector<ResponsePtr> responses;
  for (int i = 0; i < 10; ++i) responses.push_back(member.put("k", std::to_string(i)));
  CHECK(member.log.waiting.empty());
  member.flush();
  CHECK(member.log.waiting.size() == 1);
  member.log.sync_one();
  for (std::size_t i = 0; i < responses.size(); ++i) {
    REQUIRE(responses[i]->is_there());
    CHECK(responses[i]->revision() == static_cast<std::int64_t>(i) + 2);
  }
  CHECK(member.read_all() == "k=9@11");
}

TEST_CASE("a log with nothing to do gets 16 commands at once, and the rest at the turn's end") {
  HandMember member;
  member.run();
  std::vector<ResponsePtr> responses;
  const auto put = [&](int count) {
    for (int i = 0; i < count; ++i) responses.push_back(member.put("k", "v"));
  };
  put(15);
  CHECK(member.log.waiting.empty());
  put(1);
  CHECK(member.log.waiting.size() == 1);
  put(30);
  CHECK(member.log.waiting.size() == 1);
  member.flush();
  CHECK(member.log.waiting.size() == 2);
  member.log.sync_one();
  CHECK(responses[15]->is_there());
  CHECK_FALSE(responses[16]->is_there());
  member.log.sync_one();
  CHECK(responses[45]->revision() == 47);
}

TEST_CASE("many writers are served in halves, and a smaller batch waits only for a busy log") {
  HandMember member;
  member.run();
  const auto put = [&](int count) {
    for (int i = 0; i < count; ++i) member.put("k", "v");
  };
  put(60);
  member.run();
  put(29);
  CHECK(member.log.waiting.empty());
  put(1);
  CHECK(member.log.waiting.size() == 1);
  const ResponsePtr late = member.put("k", "v");
  member.flush();
  CHECK(member.log.waiting.size() == 1);
  CHECK(member.tasks.waiting.empty());  // the loop may sleep
  member.log.sync_one();
  member.flush();
  REQUIRE(member.log.waiting.size() == 1);
  member.log.sync_one();
  CHECK(late->is_there());

  // After many small batches, the threshold is back at 16.
  for (int i = 0; i < 64; ++i) {
    put(1);
    member.run();
  }
  put(16);
  CHECK(member.log.waiting.size() == 1);
}

TEST_CASE("a command that times out gets one response, and may still be applied") {
  HandMember member;
  member.options.config.request_timeout_ticks = 3;
  member.restart();
  member.run();
  const auto response = member.put("k", "v");
  member.flush();
  member.tick(2);
  CHECK(response->error() == "none yet");
  member.tick();
  CHECK(response->error() == "etcdserver: request timed out");
  CHECK(member.replica->proposer().pending() == 0);
  member.run();
  CHECK(response->times == 1);
  CHECK(member.read_all() == "k=v@2");
}

TEST_CASE("without a leader commands wait for one, and time out") {
  auto options = small();
  options.voters = {1, 2};
  HandMember member{options};
  member.run();
  CHECK(member.replica->raft_status().leader == MemberId{});
  const auto response = member.put("k", "v");
  member.flush();
  CHECK(member.log.waiting.empty());
  member.tick(70);
  CHECK(response->error() == "etcdserver: request timed out");
}

TEST_CASE("the size limit of a request applies to its entry") {
  HandMember member;
  member.options.config.request_bytes_max = 1000;
  member.restart();
  member.run();
  // The largest that fits, found from below.
  std::size_t largest = 0;
  for (std::size_t size = 900; size < 1000; ++size) {
    const auto response = member.put("k", std::string(size, 'v'));
    member.run();
    if (response->error() != "ok") {
      CHECK(response->error() == "etcdserver: request is too large");
      CHECK(response->result->error().code == Code::invalid_argument);
      break;
    }
    largest = size;
  }
  CHECK(member.log.disk.entries.back().data.size() == 1000 + kEntryTimeBytes);
  CHECK(largest > 900);
  CHECK(largest < 999);
}

TEST_CASE("rows that the file has not taken are bounded: writes wait for it, then are refused") {
  auto options = small();
  options.config.unflushed_bytes_max = 10'000;
  options.config.raft.uncommitted_bytes_max = 5'000;
  HandMember member{options};
  member.run();
  std::vector<ResponsePtr> responses;
  std::map<std::string, int> errors;
  for (int i = 0; i < 20; ++i) {
    responses.push_back(member.put("k", std::string(1'000, 'v')));
    member.run_without_backend();
    ++errors[responses.back()->error()];
  }
  CHECK(errors["ok"] >= 6);
  CHECK(errors["none yet"] >= 5);
  CHECK(errors["etcdserver: too many requests"] >= 6);
  CHECK(member.replica->store().cache().unflushed_bytes() > 7'500);
  CHECK(member.replica->store().cache().unflushed_bytes() < 9'000);
  member.run();
  errors.clear();
  for (const auto& response : responses) ++errors[response->error()];
  CHECK(errors["none yet"] == 0);
  CHECK(errors["ok"] >= 8);
  const auto after = member.put("k", "v");
  member.run();
  CHECK(after->error() == "ok");
}

TEST_CASE("a burst of writes above the bound on rows is not refused") {
  auto options = small();
  options.config.unflushed_bytes_max = 10'000;
  HandMember member{options};
  member.run();
  std::vector<ResponsePtr> responses;
  for (int i = 0; i < 15; ++i) responses.push_back(member.put("k", std::string(1'000, 'v')));
  member.run();
  for (const auto& response : responses) CHECK(response->error() == "ok");
}

TEST_CASE("applying pauses above the bound on rows, unless the backend is blocked") {
  auto options = HandMember{}.options;
  options.config.unflushed_bytes_max = 10'000;
  HandMember member{options};
  (void)member.put("k", std::string(1'000, 'v'));
  member.run();
  etcdserverpb::PutRequest again;
  again.set_key("k");
  again.set_ignore_value(true);
  ResponsePtr last;
  for (int i = 0; i < 50; ++i) last = member.put(again);
  member.run_without_backend();
  CHECK(member.replica->store().unflushed_bytes() > 10'000);
  CHECK(member.replica->store().unflushed_bytes() < 11'500);
  CHECK(last->error() == "none yet");
  SUBCASE("the backend takes the rows") {
    member.run();
  }
  SUBCASE("the backend waits for space") {
    member.backend.lacks_space = true;
    member.run_without_backend();
  }
  CHECK(last->error() == "ok");
}

TEST_CASE("a transaction that compares a value in the file waits, and later ones wait for it") {
  HandMember member{small(0)};
  member.run();
  (void)member.put("k", "old");
  member.run();
  const auto txn = member.txn(put_if_value("k", "old", "new"));
  const auto after = member.put("k", "newest");
  member.flush();
  member.log.sync_one();
  CHECK(txn->error() == "none yet");
  CHECK(after->error() == "none yet");
  REQUIRE(member.backend.reads.size() == 1);
  member.backend.read_one();
  REQUIRE(txn->is_there());
  CHECK(std::get<mvcc::TxnOutcome>((*txn->result)->outcome).succeeded);
  CHECK(txn->revision() == 3);
  CHECK(after->revision() == 4);
  member.run();
  CHECK(member.read_all() == "k=newest@4");
}

TEST_CASE("while applying waits for rows a backlog builds up, and is bounded") {
  auto options = small(0);
  options.config.apply_backlog_max = 5;
  HandMember member{options};
  member.run();
  (void)member.put("k", "old");
  member.run();
  const auto txn = member.txn(put_if_value("k", "old", "new"));
  member.flush();
  member.log.sync_one();
  int taken = 0;
  for (; taken < 20 && member.put("other", "v")->error() == "none yet"; ++taken) {
    member.flush();
    member.log.sync_one();
  }
  CHECK(taken == 5);
  CHECK(member.put("other", "v")->error() == "etcdserver: too many requests");
  member.backend.read_one();
  CHECK(txn->error() == "ok");
  CHECK(member.put("other", "v")->error() == "none yet");
}

TEST_CASE("a put that keeps its value waits for the row that holds it") {
  HandMember member{small(0)};
  member.run();
  (void)member.put("k", "kept");
  member.run();
  etcdserverpb::PutRequest request;
  request.set_key("k");
  request.set_ignore_value(true);
  const auto response = member.put(request);
  member.flush();
  member.log.sync_one();
  CHECK(response->error() == "none yet");
  member.run();
  CHECK(response->error() == "ok");
  CHECK(member.read_all() == "k=kept@3");
}

TEST_CASE("a command that fails when it is applied returns the reason, and changes nothing") {
  HandMember member;
  member.run();
  etcdserverpb::PutRequest request;
  request.set_key("not there");
  request.set_ignore_value(true);
  const auto put = member.put(request);
  const auto compaction = member.compact(100);
  member.run();
  CHECK(put->error() == "etcdserver: key not found");
  CHECK(compaction->error() == "etcdserver: mvcc: required revision is a future revision");
  CHECK(member.replica->store().revision() == Revision{1});
  CHECK(member.backend.rows.empty());
}

TEST_CASE("stopping fails all waiting commands, and all later ones") {
  HandMember member;
  member.run();
  const auto under_way = member.put("a", "1");
  member.flush();
  const auto collected = member.put("b", "2");
  const auto read = member.confirm_read();
  member.replica->stop();
  const auto late = member.put("c", "3");
  const auto late_read = member.confirm_read();
  for (const auto& response : {under_way, collected, late}) {
    CHECK(response->error() == "etcdserver: server stopped");
  }
  CHECK(read->error == "etcdserver: server stopped");
  CHECK(late_read->error == "etcdserver: server stopped");
  member.log.sync_one();
  CHECK(under_way->times == 1);
}

TEST_CASE("a stopped member refuses each kind of request at once") {
  HandMember member;
  member.run();
  Replica& server = *member.replica;
  server.stop();
  std::vector<std::string> errors;
  const auto note = [&](const auto& result) {
    errors.push_back(result ? "ok" : result.error().message);
  };
  server.leases().renew(LeaseId{7}, note);
  server.leases().look_up(LeaseId{7}, note);
  server.leader_transfer().move_to(MemberId{2}, note);
  server.members().remove(MemberId{2}, note);
  server.members().update(MemberId{2}, {}, note);
  server.members().promote(MemberId{2}, note);
  server.hash_kv({}, note);
  server.set_cluster_version(
      "3.5.0", [&](const Command& /*command*/, const Result<Applied>& result) { note(result); });
  CHECK(errors == std::vector<std::string>(8, "etcdserver: server stopped"));
}

TEST_CASE("a write that cannot read its rows halts the member and is applied after a restart") {
  HandMember member{small(0)};
  (void)member.put("k", "old");
  member.run();
  const auto txn = member.txn(put_if_value("k", "old", "new"));
  (void)member.put("later", "v");
  member.run_without_backend();
  REQUIRE(member.backend.reads.size() == 1);
  member.backend.reads.front().done(Error{Code::unavailable, "disk I/O error"});
  member.run_without_backend();
  CHECK(member.tasks.halted.starts_with("the backend file cannot be read: disk I/O error"));
  CHECK(txn->error() != "ok");
  CHECK(member.replica->store().revision() == Revision{2});
  member.restart();
  member.run();
  CHECK(member.read_all() == "k=new@3 later=v@4");
}

TEST_CASE("a watcher gets an error instead of a history with missing rows") {
  const auto read_without = [](const std::vector<std::int64_t>& lost) {
    HandMember member{small(0)};
    for (const char* key : {"a", "b", "c"}) (void)member.put(key, "v");
    member.run();
    for (const std::int64_t row : lost) member.backend.rows.erase(RowNumber{row});
    WatchHistory history{member.replica->reads().context(), [] { return Term{}; }};
    std::string outcome;
    history.read({Revision{2}, Revision{4}, "", std::nullopt, {10'000, 10'000}},
                 [&](const Result<watch::HistorySlice>& slice) {
                   outcome =
                       slice ? std::to_string(slice->rows.size()) + " rows" : slice.error().message;
                 });
    member.run_without_backend();
    return outcome;
  };
  CHECK(read_without({}) == "3 rows");
  CHECK(read_without({1}).starts_with("the backend is corrupt: row 1 "));
  CHECK(read_without({2}).starts_with("the backend is corrupt: row 2 "));
  CHECK(read_without({3}).starts_with("the backend is corrupt: row 3 "));
  CHECK(read_without({1, 2, 3}).starts_with("the backend is corrupt: row 3 "));
}

TEST_CASE("an event has no previous value that a compaction may be dropping") {
  HandMember member;
  for (const char* value : {"1", "2", "3"}) (void)member.put("k", value);
  member.run();
  WatchHistory history{member.replica->reads().context(), [] { return Term{}; }};
  history.set_dropped(Revision{3});
  CHECK_FALSE(history.previous("k", Revision{3}).has_value());
  CHECK(history.previous("k", Revision{4}).value_or(RowNumber{}) == RowNumber{2});
}

TEST_CASE("stopping fails the commands that wait for rows from the file") {
  HandMember member{small(0)};
  member.run();
  (void)member.put("k", "old");
  member.run();
  const auto txn = member.txn(put_if_value("k", "old", "new"));
  member.flush();
  member.log.sync_one();
  const auto read = member.confirm_read();
  member.flush();
  CHECK(read->error == "none yet");
  member.replica->stop();
  CHECK(txn->error() == "etcdserver: server stopped");
  CHECK(read->error == "etcdserver: server stopped");
  member.backend.read_one();
  CHECK(txn->times == 1);
  CHECK(read->times == 1);
}

TEST_CASE("the log is released up to the file's durable index, and forgotten in steps") {
  HandMember member;
  member.run();
  for (int i = 0; i < 3000; ++i) {
    (void)member.put("k", "v");
    if (i % 100 == 0) member.run();
  }
  member.run();
  CHECK(member.log.released == member.replica->raft_status().applied);
}

TEST_CASE("entries that change nothing leave memory and the log, few of them after some seconds") {
  HandMember member;
  member.run();
  (void)member.put("lock", "taken");
  member.run();
  const auto poll = [&](std::size_t value_bytes) {
    (void)member.txn(put_if_value("lock", "free", std::string(value_bytes, 'v')));
    member.run();
  };
  for (int i = 0; i < 200; ++i) poll(100'000);
  CHECK(member.log.released >= Index{member.replica->applied().value() - 100});
  CHECK(member.replica->node().log_bytes() < 10'000'000);

  poll(10);
  CHECK(member.log.released < member.replica->applied());
  member.tick(60);
  member.run();
  CHECK(member.log.released == member.replica->applied());
}
