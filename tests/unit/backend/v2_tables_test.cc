// The v2 store in the backend: a start loads exactly what was stored.
#include <doctest/doctest.h>

#include "common/rng.h"
#include "common/sys/event_loop.h"
#include "server/backend/backend_writer.h"
#include "server/backend/snapshot/snapshot_source.h"
#include "server/v2store/document/document.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/common/test_seed.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

namespace {

using v2store::Operation;
using v2store::Store;

// The whole v2 store as text, including its history and statistics.
std::string text_of(const Store& v2_store) {
  std::string text;
  save_document(v2_store, [&](std::string_view chunk) { text += chunk; });
  return text;
}

// Uses few keys, so that commands affect each other.
v2store::Command random_command(Rng& rng) {
  static const char* const kKeys[] = {"/1/a", "/1/a/b", "/1/a/b/c", "/1/a-b", "/1/d", "/1/d/_e"};
  v2store::Command command;
  command.operation = static_cast<Operation>(rng.below(9));
  command.key = kKeys[rng.below(std::size(kKeys))];
  command.value = SharedBytes{std::to_string(rng.below(100))};
  command.is_directory = rng.chance(1, 4);
  command.is_recursive = rng.chance(1, 2);
  command.is_refresh = rng.chance(1, 8);
  command.time =
      Clock::Wall{std::chrono::hours{24 * 365 * 40} + std::chrono::seconds{rng.below(99)}};
  if (rng.chance(1, 3)) command.expires = command.time + std::chrono::seconds{rng.below(50)};
  return command;
}

void write_changes(BackendWriter& writer, Store& v2_store, std::uint64_t applied) {
  std::vector<replica::BackendBatch> batches(1);
  batches[0].v2_store = v2_store.take_changes();
  batches[0].applied = Index{applied};
  batches[0].term = Term{1};
  (void)writer.write(batches);
}

std::string loaded_text(BackendWriter& writer) {
  Store loaded;
  REQUIRE(writer.load_v2_store(loaded).has_value());
  return text_of(loaded);
}

}  // namespace

TEST_CASE("a new file gives an empty v2 store") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  CHECK(loaded_text(writer) == text_of(Store{}));
}

TEST_CASE("the file holds every change of the v2 store") {
  for (const auto seed : test_seeds(20)) {
    CAPTURE(seed);
    const TempDir dir;
    Rng rng{seed};
    Store v2_store;
    BackendWriter writer{options_for(dir.file("table.db"))};
    for (std::uint64_t applied = 1; applied <= 30; ++applied) {
      for (int n = 0; n < 60; ++n) (void)v2_store.apply(random_command(rng));
      write_changes(writer, v2_store, applied);
    }
    CHECK(loaded_text(writer) == text_of(v2_store));
  }
}

TEST_CASE("names and values may have any bytes, and the removal of /d leaves /d-e") {
  const TempDir dir;
  Store v2_store;
  const auto set = [&](std::string key, std::string_view value) {
    REQUIRE(v2_store.apply({.key = std::move(key), .value = SharedBytes{value}}).has_value());
  };
  set(std::string{"/1/d/\0\xff", 7}, std::string_view{"\0\xfe", 2});
  set("/1/d-e", "");
  set("/1/d/x/y", "1");
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_changes(writer, v2_store, 1);
  CHECK(loaded_text(writer) == text_of(v2_store));
  REQUIRE(v2_store.apply({.operation = Operation::remove, .key = "/1/d", .is_recursive = true})
              .has_value());
  write_changes(writer, v2_store, 2);
  CHECK(loaded_text(writer) == text_of(v2_store));
  Database reader{dir.file("table.db"), Database::Access::read};
  CHECK(reader.number("SELECT count(*) FROM v2") == 1);
  CHECK(reader.text("SELECT key || '=' || value FROM v2") == "/d-e=");
}

TEST_CASE("a missing directory is reported as corruption, with its name") {
  const TempDir dir;
  Store v2_store;
  REQUIRE(v2_store.apply({.key = "/1/d/x", .value = SharedBytes{"1"}}).has_value());
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_changes(writer, v2_store, 1);
  Database{dir.file("table.db"), Database::Access::write}.execute(
      "DELETE FROM v2_nodes WHERE path = CAST('/1/d' AS BLOB)");
  Store loaded;
  const Status status = writer.load_v2_store(loaded);
  REQUIRE(!status);
  CHECK(status.error().message == "v2: no directory for \"/1/d/x\"");
}

TEST_CASE("the writer's running sizes of nodes and events equal a new count") {
  const TempDir dir;
  Store v2_store;
  replica::BackendSize kept;
  {
    BackendWriter writer{options_for(dir.file("table.db"))};
    CHECK(writer.size().node_bytes == 0);
    for (std::uint64_t n = 1; n <= 60; ++n) {
      const std::string key = "/1/" + std::to_string(n % 20);
      (void)v2_store.apply({.key = key, .value = SharedBytes{std::string(n * 2000, 'v')}});
      if (n % 7 == 0) (void)v2_store.apply({.operation = Operation::remove, .key = key});
      write_changes(writer, v2_store, n);
      if (n % 10 == 0) REQUIRE(writer.try_vacuum_slice());
    }
    kept = writer.size();
  }
  const auto counted = BackendWriter{options_for(dir.file("table.db"))}.size();
  CHECK(counted.node_bytes > 1'000'000);
  CHECK(kept.node_bytes == counted.node_bytes);
  CHECK(kept.event_bytes == counted.event_bytes);
}

TEST_CASE("a v2 event with an unknown action is neither loaded nor sent to a peer") {
  const TempDir dir;
  Store v2_store;
  REQUIRE(v2_store.apply({.key = "/1/x", .value = SharedBytes{"1"}}).has_value());
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_changes(writer, v2_store, 1);
  writer.database().execute("UPDATE v2_events SET action = 'sit'");
  void_manifest(writer.database());
  Store loaded;
  CHECK(writer.load_v2_store(loaded).error().message == "v2: unknown action \"sit\"");

  EventLoop loop;
  std::optional<Status> begun;
  SnapshotSource source{dir.file("table.db"), replica::SnapshotFormat::etcd, loop};
  source.begin([&](const Status& status) { begun.emplace(status); });
  REQUIRE(loop.run_until([&] { return begun.has_value(); },
                         std::chrono::steady_clock::now() + std::chrono::seconds{60}));
  CHECK(begun->error().message == "v2: unknown action \"sit\"");
}
