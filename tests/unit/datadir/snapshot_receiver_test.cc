// A member receives and restores the leader's snapshot, even if it crashes on the way.
#include "server/datadir/snapshot/snapshot_receiver.h"

#include <doctest/doctest.h>

#include "server/v2store/document/document.h"
#include "tests/unit/datadir/received_state.h"
#include "tests/unit/datadir/sample_snapshot.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::testing;
using replica::SnapshotFormat;
namespace fs = std::filesystem;

namespace {

std::string image_of(SnapshotFormat form) {
  if (form == SnapshotFormat::sqlite) return sqlite_snapshot();
  SampleSnapshot sample;
  sample.buckets["members"] = {{"1", R"({"id":1})"}, {"2", R"({"id":2})"}};
  return sample.image();
}

bool holds_nothing(const Layout& place) {
  std::error_code error;
  return !fs::exists(place.received, error) || fs::is_empty(place.received);
}

}  // namespace

TEST_CASE("a received snapshot that the log does not mention is removed at the next start") {
  for (const SnapshotFormat form : {SnapshotFormat::etcd, SnapshotFormat::sqlite}) {
    Directory directory;
    {
      DataDir data = directory.open(first_cluster);
      directory.append(data, *data.bootstrap);
    }
    REQUIRE(directory.receive(image_of(form), form).has_value());
    REQUIRE(fs::exists(received_backend(directory.place, kPlace.index, kPlace.term)));
    const DataDir data = directory.open();
    CHECK(data.raft.applied == Index{});
    CHECK(data.raft.entries.size() == 1);
    CHECK_FALSE(fs::exists(directory.place.received));
  }
}

TEST_CASE("once the log begins after a snapshot, the next start installs that snapshot") {
  for (const SnapshotFormat form : {SnapshotFormat::etcd, SnapshotFormat::sqlite}) {
    Directory directory;
    {
      DataDir data = directory.open(first_cluster);
      directory.append(data, *data.bootstrap);
      REQUIRE(directory.receive(image_of(form), form).has_value());
      directory.begin_behind_state(data);
    }
    for (int starts = 0; starts < 2; ++starts) {
      const DataDir data = directory.open();
      CHECK(data.raft.start_index == Index{50});
      CHECK(data.raft.applied == Index{50});
      CHECK(data.raft.conf == kPlace.conf);
      CHECK(data.raft.entries.size() == 1);
      CHECK(data.state.term == Term{3});
      CHECK(keys_of(data) == std::vector<std::string>{"a", "a", "a", "b", "b"});
    }
    CHECK_FALSE(fs::exists(directory.place.received));
  }
}

TEST_CASE("a snapshot brings the v2 store and its index") {
  v2store::Store v2_store;
  v2store::Command command;
  command.operation = v2store::Operation::set;
  command.key = "/1/colour";
  command.value = SharedBytes{"green"};
  REQUIRE(v2_store.apply(command).has_value());
  std::string document;
  v2store::save_document(v2_store, [&](std::string_view chunk) { document += chunk; });

  Directory directory;
  REQUIRE(directory.receive(image_of(SnapshotFormat::etcd), SnapshotFormat::etcd, document)
              .has_value());
  EventLoop loop;
  backend::Options options;
  options.path = received_backend(directory.place, kPlace.index, kPlace.term);
  backend::Backend backend{options, loop, Log{}};
  (void)backend.load();
  v2store::Store loaded;
  REQUIRE(backend.load_v2_store(loaded).has_value());
  CHECK(loaded.index() == v2_store.index());
  const auto* const node = loaded.tree().find("/1/colour");
  REQUIRE(node != nullptr);
  CHECK(node->value.view() == "green");
}

TEST_CASE("an invalid or abandoned snapshot leaves nothing behind") {
  for (const SnapshotFormat form : {SnapshotFormat::etcd, SnapshotFormat::sqlite}) {
    Directory directory;
    const std::string whole = image_of(form);
    const std::string half = whole.substr(0, whole.size() / 2);
    for (const std::string& image : {half, std::string(100'000, 'x'), std::string{}}) {
      CHECK_FALSE(directory.receive(image, form).has_value());
      CHECK(holds_nothing(directory.place));
    }
    directory.is_cancelled = true;
    CHECK_FALSE(directory.receive(whole, form).has_value());
    CHECK(holds_nothing(directory.place));
  }
}

TEST_CASE("a table that was changed on its way is refused, and the cause named") {
  const std::string whole = sqlite_snapshot();
  Directory directory;
  for (std::size_t at = 0; at < whole.size(); at += 997) {
    std::string image = whole;
    image[at] = static_cast<char>(image[at] ^ 0x10);
    const Status received = directory.receive(image, SnapshotFormat::sqlite);
    REQUIRE_FALSE(received.has_value());
    CHECK(received.error().message ==
          "the received backend is corrupt: its checksum does not match the leader's");
  }
  CHECK(holds_nothing(directory.place));
}

TEST_CASE("a table whose index differs from the one that the leader announced is refused") {
  raft::SnapshotMeta place = kPlace;
  SUBCASE("another entry") {
    place.index = Index{49};
  }
  SUBCASE("another term") {
    place.term = Term{2};
  }
  SUBCASE("other members") {
    place.conf.voters.pop_back();
  }
  Directory directory;
  const Status received = directory.receive(sqlite_snapshot(place), SnapshotFormat::sqlite);
  REQUIRE_FALSE(received.has_value());
  CHECK(received.error().message.find("not at entry 50") != std::string::npos);
  CHECK(holds_nothing(directory.place));
}

TEST_CASE("a joining member that is restarted before it has heard anything forms no cluster") {
  const wal::Identity me{ClusterId{7}, MemberId{8}};
  const auto join = [&] { return FirstCluster{me}; };
  Directory directory;
  SUBCASE("its log has begun") {
    DataDir data = directory.open(join);
    REQUIRE(data.bootstrap.has_value());
    directory.append(data, *data.bootstrap);
  }
  SUBCASE("its log has not begun") {
    (void)directory.open(join);
    DataDir data = directory.open(join);  // calls `join` again
    REQUIRE(data.bootstrap.has_value());
    directory.append(data, *data.bootstrap);
  }
  const DataDir data = directory.open(unasked);
  CHECK(data.identity == me);
  CHECK_FALSE(data.bootstrap.has_value());
  CHECK(data.raft.entries.empty());
  CHECK(data.raft.conf == raft::ConfState{});
}
