// Imports a snapshot into a data directory, and opens the directory as the server does.
#include "server/datadir/snapshot/import_snapshot.h"

#include <algorithm>
#include <malloc.h>

#include <doctest/doctest.h>

#include "common/sys/event_loop.h"
#include "common/text/hex.h"
#include "server/datadir/open/data_dir.h"
#include "server/datadir/snapshot/kept_rows.h"
#include "server/mvcc/stored_form.h"
#include "server/replica/apply/conf_state_json.h"
#include "server/v2store/stored_node.h"
#include "tests/unit/datadir/sample_snapshot.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::testing;
using namespace std::string_literals;
using replica::Bucket;

namespace {

struct ImportFixture {
  Status import_it() { return import_snapshot(import, clock, Log{}); }
  Status import_bytes(const std::string& bytes) {
    write_file(path, bytes);
    return import_it();
  }
  std::string error_of(const std::string& bytes) {
    const Status done = import_bytes(bytes);
    return done ? "" : done.error().message;
  }
  DataDir open() {
    Settings settings{.layout = import.place, .wal_segment_bytes = 1 << 20, .first_cluster = {}};
    return open_data_dir(settings, loop, clock, Log{});
  }
  [[nodiscard]] std::vector<std::string> files() const {
    std::vector<std::string> names;
    for (const auto& each : std::filesystem::directory_iterator{dir.path()}) {
      names.push_back(each.path().filename().string());
    }
    std::ranges::sort(names);
    return names;
  }

  TempDir dir;
  EventLoop loop;
  SystemClock clock;
  std::string path = dir.file("snapshot.db");
  SampleSnapshot sample;
  SnapshotImport import = import_into(dir, path);
};

// "4 a" for a put, "5 -b" for a delete.
std::vector<std::string> changes_in(DataDir& data) {
  std::vector<std::string> changes;
  data.backend->load_rows([&](const mvcc::Row& row) {
    changes.push_back(std::to_string(row.mod_revision().value()) +
                      (row.is_tombstone() ? " -" : " ") + std::string{row.key()});
  });
  std::ranges::sort(changes);
  return changes;
}

std::string value_of(const DataDir& data, Bucket bucket, const std::string& key) {
  for (const auto& each : data.state.buckets) {
    if (each.bucket == bucket && each.key == key) return *each.value;
  }
  return "(none)";
}

struct NoLaterChanges final : LaterChanges {
  [[nodiscard]] std::uint64_t bytes() const override { return 0; }
  [[nodiscard]] Revision compacted() const override { return {}; }
  Status replay(TakeRow, UnversionedState*, Report) const override { return {}; }
  Status reread(const KeptRows&, TakeRow, Report) const override { return {}; }
};

}  // namespace

TEST_CASE("the new directory has the snapshot's state and begins a new cluster") {
  ImportFixture f;
  f.sample.buckets["lease"]["\0\0\0\0\0\0\0\7"s] = "\x08\7\x10\x64";
  f.sample.buckets["authUsers"]["root"] = "\x0a\4root";
  f.sample.buckets["alarm"]["\x08\5\x10\1"] = "";
  f.sample.buckets["cluster"]["clusterVersion"] = "3.4.0";
  f.sample.buckets["members"]["5"] = "{\"id\":5}";
  f.sample.buckets["members_removed"]["6"] = "removed";
  f.sample.buckets["meta"]["consistent_index"] = "\0\0\0\0\0\0\1\0"s;
  f.sample.buckets["meta"]["finishedCompactRev"] = replica::encode_revision(Revision{1});
  REQUIRE(f.import_bytes(f.sample.with_hash()).has_value());

  DataDir data = f.open();
  CHECK(changes_in(data) == std::vector<std::string>{"2 a", "3 b", "4 a", "5 -b", "6 a"});
  CHECK(value_of(data, Bucket::lease, "\0\0\0\0\0\0\0\7"s) == "\x08\7\x10\x64");
  CHECK(value_of(data, Bucket::auth_users, "root") == "\x0a\4root");
  CHECK(value_of(data, Bucket::alarm, "\x08\5\x10\1") == "");
  CHECK(value_of(data, Bucket::meta, "finishedCompactRev") ==
        replica::encode_revision(Revision{1}));
  CHECK(value_of(data, Bucket::cluster, "clusterVersion") == "(none)");
  CHECK(value_of(data, Bucket::members, "5") == "(none)");
  CHECK(value_of(data, Bucket::members_removed, "6") == "(none)");
  // The numbers are those that `etcdctl snapshot restore` gives with the same flags.
  CHECK(to_hex(data.identity.member) == "8e9e05c52164694d");
  CHECK(to_hex(data.identity.cluster) == "cdf818194e3a8c32");
  CHECK(value_of(data, Bucket::members, "8e9e05c52164694d") ==
        "{\"id\":10276657743932975437,\"peerURLs\":[\"http://localhost:2380\"],"
        "\"name\":\"default\"}");
  CHECK(data.raft.applied == Index{1});
  // A member that joins later must get a snapshot, not this log from its beginning.
  CHECK(data.raft.start_index == Index{1});
  CHECK(data.raft.entries.empty());
  CHECK(data.raft.conf.voters == std::vector{data.identity.member});
  CHECK(f.files() == std::vector<std::string>{"new", "snapshot.db"});
}

TEST_CASE("an import keeps values unchanged, however large they are") {
  ImportFixture f;
  const std::string large(5'000'000, 'L');
  f.sample.rows.push_back(put({Revision{7}, 3}, 7, 1, "z", large));
  REQUIRE(f.import_bytes(f.sample.with_hash()).has_value());
  DataDir data = f.open();
  std::vector<mvcc::RowPtr> rows;
  data.backend->read({RowNumber{2}, RowNumber{5}, RowNumber{6}},
                     [&](Result<std::vector<mvcc::RowPtr>> read) { rows = *read; });
  REQUIRE(f.loop.run_until([&] { return !rows.empty(); },
                           std::chrono::steady_clock::now() + std::chrono::seconds{60}));
  CHECK(rows[0]->value() == "");
  CHECK(rows[1]->value() == "three");
  CHECK(rows[1]->lease() == LeaseId{7});
  CHECK(rows[1]->version() == 3);
  CHECK(rows[2]->value() == large);
  CHECK(rows[2]->revision() == mvcc::RevisionPair{Revision{7}, 3});
}

TEST_CASE("an import can restore the keys as they were at a revision") {
  ImportFixture f;
  f.sample.buckets["meta"]["scheduledCompactRev"] = replica::encode_revision(Revision{3});
  write_file(f.path, f.sample.with_hash());
  f.import.at = Revision{2};
  CHECK(f.import_it().error().message ==
        "revision 2 has been compacted: the snapshot begins at revision 3");
  f.import.at = Revision{7};
  CHECK(f.import_it().error().message ==
        "revision 7 is not in the snapshot, which ends at revision 6");
  f.import.at = Revision{4};
  REQUIRE(f.import_it().has_value());
  DataDir data = f.open();
  CHECK(changes_in(data) == std::vector<std::string>{"2 a", "3 b", "4 a"});
}

TEST_CASE("revisions that clients may have seen are skipped, and count as compacted") {
  ImportFixture f;
  f.import.revisions_skipped = 1000;
  REQUIRE(f.import_bytes(f.sample.with_hash()).has_value());
  DataDir data = f.open();
  CHECK(changes_in(data).front() == "1006 ");
  CHECK(value_of(data, Bucket::meta, "scheduledCompactRev") ==
        replica::encode_revision(Revision{1006}));
}

TEST_CASE("a restore from backups finishes the compaction during which its snapshot was saved") {
  ImportFixture f;
  const NoLaterChanges later;
  f.import.later = &later;
  f.sample.buckets["meta"]["scheduledCompactRev"] = replica::encode_revision(Revision{5});
  SUBCASE("no row was dropped yet") {}
  SUBCASE("a tombstone has lost its put") {
    f.sample.rows.erase(f.sample.rows.begin(), f.sample.rows.begin() + 2);
  }
  REQUIRE(f.import_bytes(f.sample.with_hash()).has_value());
  DataDir data = f.open();
  CHECK(changes_in(data) == std::vector<std::string>{"4 a", "5 -b", "6 a"});
}

TEST_CASE("the search for the kept rows forgets deleted keys and old revisions") {
  constexpr std::int64_t kLast = 100'000;
  const auto for_each_row = [](auto take) {
    for (std::int64_t n = 2; n <= kLast; ++n) {
      mvcc::Row::Fields fields;
      fields.revision.main = Revision{n};
      take({fields, n == 10 ? "once" : "often", {}});
      if (n % 2 == 1) fields.kind = mvcc::RowKind::tombstone;
      take({fields, "lock/" + std::to_string(n / 2), {}});
    }
  };
  KeptRows kept{Revision{kLast}};
  const std::size_t bytes_before = mallinfo2().uordblks;
  for_each_row([&](const mvcc::StoredRow& row) { kept.add(row); });
  CHECK(mallinfo2().uordblks < bytes_before + 1'000'000);
  kept.finish();
  std::vector<std::string> keys;
  for_each_row([&](const mvcc::StoredRow& row) {
    if (kept.contains(row)) keys.emplace_back(row.key);
  });
  CHECK(keys == std::vector<std::string>{"once", "often", "lock/50000"});
  CHECK(kept.count_min() == 3);
  CHECK(kept.may_have_any(Revision{9}, Revision{10}));
  CHECK_FALSE(kept.may_have_any(Revision{10}, Revision{kLast - 1}));
}

TEST_CASE("an invalid snapshot is refused, and nothing is left behind") {
  ImportFixture f;
  const std::string good = f.sample.with_hash();
  std::string flipped = good;
  flipped[good.size() / 2] ^= 1;
  const std::string image = f.sample.image();
  const auto begins_with = [&](const std::string& bytes, const std::string& start) {
    const std::string error = f.error_of(bytes);
    CHECK_MESSAGE(error.starts_with(start), error);
    CHECK(f.files() == std::vector<std::string>{"snapshot.db"});
  };
  begins_with("", "seek " + f.path + ": invalid argument");
  begins_with(image, "snapshot missing hash but --skip-hash-check=false");
  begins_with(flipped, "expected sha256 [");
  begins_with(good.substr(0, good.size() - 4096), "expected sha256 [");
  f.import.hash_check = HashCheck::off;
  begins_with(std::string(8192, 'x'), f.path + " is not an etcd snapshot: invalid database");
  begins_with(good.substr(0, good.size() - 8192), f.path + " is not an etcd snapshot: ");
  SampleSnapshot foreign;
  foreign.buckets = {{"widgets", {{"a", "b"}}}};
  foreign.rows.clear();
  begins_with(foreign.image(), "the file is a database, but not an etcd database");
  SampleSnapshot torn = f.sample;
  torn.buckets["key"]["no revision"] = "x";
  begins_with(torn.image(), "the snapshot is corrupt: ");
  std::filesystem::remove(f.path);
  CHECK(f.import_it().error().message == "open " + f.path + ": no such file or directory");
}

TEST_CASE("a file that changes while it is read is refused") {
  ImportFixture f;
  for (std::int64_t n = 7; n < 30; ++n) {
    f.sample.rows.push_back(
        put({Revision{n}}, n, 1, "z" + std::to_string(n), std::string(1'000'000, 'z')));
  }
  const std::string good = f.sample.with_hash();
  const std::string refusal = f.path + " was changed while it was read";
  int steps = 0;
  for (const int step : {1, 2}) {
    CAPTURE(step);
    steps = 0;
    f.import.progress = [&](std::uint64_t, std::uint64_t) {
      if (++steps == step) std::filesystem::resize_file(f.path, 8192);
      return true;
    };
    CHECK(f.error_of(good) == refusal);
    CHECK(steps >= step);
    CHECK(f.files() == std::vector<std::string>{"snapshot.db"});
  }
}

TEST_CASE("an import that is stopped leaves nothing behind") {
  ImportFixture f;
  for (std::int64_t n = 7; n < 30; ++n) {
    f.sample.rows.push_back(
        put({Revision{n}}, n, 1, "z" + std::to_string(n), std::string(1'000'000, 'z')));
  }
  int calls = 0;
  f.import.progress = [&](std::uint64_t, std::uint64_t) { return ++calls < 2; };
  CHECK(f.error_of(f.sample.with_hash()) == "stopped");
  CHECK(calls == 2);
  CHECK(f.files() == std::vector<std::string>{"snapshot.db"});
}

TEST_CASE("each member of a cluster gets a directory of its own") {
  ImportFixture f;
  const auto cluster = membership::parse_initial_cluster(
      "a=http://127.0.0.1:21241,b=http://127.0.0.1:21243,c=http://127.0.0.1:21245");
  f.import.cluster = {*cluster, "b", "tkn"};
  REQUIRE(f.import_bytes(f.sample.with_hash()).has_value());
  const DataDir data = f.open();
  CHECK(to_hex(data.identity.member) == "de296fa9a89e4270");
  CHECK(to_hex(data.identity.cluster) == "94b638bec7f75965");
  CHECK(data.raft.start_index == Index{3});
  CHECK(data.raft.conf.voters.size() == 3);
}

TEST_CASE("an import refuses a corrupt record or page in any bucket") {
  for (const std::string& bucket :
       {"lease"s, "meta"s, "authUsers"s, std::string{v2store::kBucket}}) {
    CAPTURE(bucket);
    ImportFixture f;
    f.import.hash_check = HashCheck::off;
    const std::string value(3000, '\xff');  // large enough for a page of its own
    f.sample.buckets[bucket]["x"] = value;
    std::string image = f.sample.image();
    if (bucket == "lease" || bucket == v2store::kBucket) {
      CHECK(f.error_of(image).starts_with("the snapshot is corrupt: "));
    }
    image.replace(image.find(value) / 4096 * 4096, 4096, 4096, '\0');
    CHECK(f.error_of(image).starts_with("the snapshot is corrupt: "));
    CHECK(f.files() == std::vector<std::string>{"snapshot.db"});
  }
}
