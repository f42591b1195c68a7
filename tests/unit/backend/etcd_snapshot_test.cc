// The contents of a snapshot of the backend, read back as etcd would read them.
#include <fstream>
#include <optional>

#include <doctest/doctest.h>

#include "common/boltfile/cursor.h"
#include "common/boltfile/file.h"
#include "common/boltfile/trailer.h"
#include "common/sys/event_loop.h"
#include "server/backend/backend.h"
#include "server/v2store/stored_node.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;
using namespace std::string_literals;
using boltfile::File;
using replica::Bucket;
using replica::SnapshotStream;

namespace {

using ChunkResult = Result<SnapshotStream::Chunk>;

struct SnapshotFixture {
  explicit SnapshotFixture(const TempDir& dir)
      : path{dir.file("table.db")}, file{options_for(path), loop, Log{}} {
    (void)file.load();
  }

  void wait_for(const std::function<bool()>& done) {
    REQUIRE(loop.run_until(done, std::chrono::steady_clock::now() + std::chrono::seconds{60}));
  }
  replica::BackendWritten write(replica::BackendBatch batch) {
    std::optional<replica::BackendWritten> written;
    file.write(std::move(batch), [&](const replica::BackendWritten& state) { written = state; });
    wait_for([&] { return written.has_value(); });
    return *written;
  }
  void write(std::int64_t first, std::int64_t count, std::uint64_t applied,
             std::string_view value) {
    std::vector<mvcc::RowPtr> rows;
    for (std::int64_t number = first; number < first + count; ++number) {
      rows.push_back(put_row(number, "key/" + std::to_string(number), value));
    }
    write(batch_of(rows, applied));
  }
  ChunkResult next(SnapshotStream& stream) {
    std::optional<ChunkResult> chunk;
    stream.next([&](ChunkResult result) { chunk = std::move(result); });
    wait_for([&] { return chunk.has_value(); });
    return *chunk;
  }
  // Returns the snapshot with its trailer. Records each chunk's size and remaining bytes.
  std::string read_all(SnapshotStream& stream) {
    std::string all;
    for (;;) {
      const auto chunk = next(stream);
      REQUIRE(chunk.has_value());
      if (chunk->bytes.empty()) return all;
      all += chunk->bytes;
      sizes.push_back(chunk->bytes.size());
      left.push_back(chunk->remaining);
    }
  }

  EventLoop loop;
  std::string path;
  Backend file;
  std::vector<std::size_t> sizes;
  std::vector<std::uint64_t> left;
};

void save(const std::string& path, const std::string& content) {
  std::ofstream{path, std::ios::binary} << content;
}

// Every pair of a bucket, "key=value" each.
std::vector<std::string> pairs_of(const File& file, const char* name) {
  const auto bucket = file.bucket(name);
  REQUIRE(bucket.has_value());
  REQUIRE(bucket->has_value());
  std::vector<std::string> out;
  auto cursor = (*bucket)->cursor();
  for (auto pair = cursor.next(); *pair; pair = cursor.next()) {
    out.push_back(std::string{(*pair)->key} + "=" + std::string{(*pair)->value});
  }
  return out;
}

std::size_t files_in(const TempDir& dir) {
  return static_cast<std::size_t>(std::distance(std::filesystem::directory_iterator{dir.path()},
                                                std::filesystem::directory_iterator{}));
}

}  // namespace

TEST_CASE("a snapshot has all of etcd's buckets, with the content of the tables") {
  const TempDir dir;
  SnapshotFixture f{dir};
  const std::vector rows{put_row(1, "k", "v"), tombstone_row(2, "k"), put_row(3, "empty", "")};
  replica::BackendBatch batch = batch_of(rows, 0x0102);
  batch.changes = {{Bucket::cluster, "clusterVersion", "3.5.0"},
                   {Bucket::members, "b", "{}"},
                   {Bucket::members, "a", "{}"},
                   {Bucket::lease, "\0\0\0\0\0\0\0\x05"s, "\x08\x05"},
                   {Bucket::alarm, "\x08\x05\x10\x01", ""},
                   {Bucket::meta, "confState", "{}"}};
  f.write(std::move(batch));
  const auto stream = f.file.open_snapshot();
  save(dir.file("image"), f.read_all(*stream));

  const auto image = File::open(dir.file("image"));
  REQUIRE(image.has_value());
  REQUIRE(image->check().has_value());
  CHECK(pairs_of(*image, "key") ==
        std::vector{"\0\0\0\0\0\0\0\2_\0\0\0\0\0\0\0\0=\x0a\1k\x10\2\x18\2\x20\1\x2a\1v"s,
                    "\0\0\0\0\0\0\0\3_\0\0\0\0\0\0\0\0t=\x0a\1k"s,
                    "\0\0\0\0\0\0\0\4_\0\0\0\0\0\0\0\0=\x0a\5empty\x10\4\x18\4\x20\1"s});
  CHECK(pairs_of(*image, "meta") == std::vector{"confState={}"s,
                                                "consistent_index=\0\0\0\0\0\0\1\2"s,
                                                "term=\0\0\0\0\0\0\0\1"s});
  CHECK(pairs_of(*image, "cluster") == std::vector{"clusterVersion=3.5.0"s});
  CHECK(pairs_of(*image, "members") == std::vector{"a={}"s, "b={}"s});
  CHECK(pairs_of(*image, "lease") == std::vector{"\0\0\0\0\0\0\0\5=\x08\5"s});
  CHECK(pairs_of(*image, "alarm") == std::vector{"\x08\5\x10\1="s});
  for (const char* name : {"auth", "authRoles", "authUsers", "members_removed"}) {
    CAPTURE(name);
    CHECK(pairs_of(*image, name).empty());
  }
}

TEST_CASE("keys of v2 are in a bucket of their own, without the members of the cluster") {
  const TempDir dir;
  SnapshotFixture f{dir};
  v2store::Store v2_store;
  replica::BackendBatch batch = batch_of({}, 1);
  for (const char* key : {"/0/version", "/1/d/x", "/1/d-e"}) {
    REQUIRE(v2_store.apply({.key = key, .value = SharedBytes{"v"}}).has_value());
  }
  batch.v2_store = v2_store.take_changes();
  f.write(std::move(batch));
  const auto stream = f.file.open_snapshot();
  save(dir.file("image"), f.read_all(*stream));

  const auto image = File::open(dir.file("image"));
  REQUIRE(image->check().has_value());
  std::string paths;
  for (const std::string& pair : pairs_of(*image, "v2")) {
    const auto node = v2store::parse_stored_node(std::string_view{pair}.substr(9));
    REQUIRE(node.has_value());
    paths += node->key + "@" + std::to_string(node->state->modified.value()) +
             (node->state->is_directory ? "/ " : " ");
  }
  CHECK(paths == "/@3/ /1/d@2/ /1/d-e@3 /1/d/x@2 ");
}

TEST_CASE("each chunk says how many bytes remain, and the checksum comes last") {
  const TempDir dir;
  SnapshotFixture f{dir};
  f.write(1, 3000, 1, std::string(300, 'v'));
  const auto stream = f.file.open_snapshot();
  const std::string all = f.read_all(*stream);
  save(dir.file("image"), all);
  REQUIRE(f.sizes.size() > 3);
  CHECK(f.sizes.back() == 32);
  CHECK(f.left.back() == 0);
  std::uint64_t rest = all.size() - 32;
  for (std::size_t i = 0; i + 1 < f.sizes.size(); ++i) {
    CHECK((f.sizes[i] % 32768 == 0 || i + 2 == f.sizes.size()));
    rest -= f.sizes[i];
    CHECK(f.left[i] == rest);
  }
  const auto trailer = boltfile::read_trailer(all);
  REQUIRE(trailer.has_value());
  CHECK(trailer->stored == trailer->computed);
}

TEST_CASE("a snapshot is of one moment, and the log of changes is free while a slow client reads") {
  const TempDir dir;
  SnapshotFixture f{dir};
  f.write(1, 3000, 1, std::string(5000, 'a'));  // more than the stream keeps in memory
  f.file.tick();
  f.wait_for([&] { return std::filesystem::exists(dir.file("reserve")); });
  const std::size_t files = files_in(dir);
  const auto stream = f.file.open_snapshot();
  std::string all = f.next(*stream)->bytes;
  f.write(3001, 3000, 2, std::string(100, 'b'));
  bool are_dropped = false;
  f.file.drop(set_of(1, 3000), [&](const replica::BackendWritten&) { are_dropped = true; });
  f.wait_for([&] { return are_dropped; });
  // The snapshot no longer holds a read transaction, so the write-ahead file can be truncated.
  f.wait_for([&] {
    for (int i = 0; i < 10; ++i) f.file.tick();  // a backend that is long idle skips most ticks
    return std::filesystem::file_size(dir.file("table.db-wal")) == 0;
  });
  // The spooled file has no name. The vacuum's copy has one, until it replaces the backend.
  f.wait_for([&] {
    f.file.tick();
    return files_in(dir) == files;
  });

  all += f.read_all(*stream);
  save(dir.file("image"), all);
  const auto image = File::open(dir.file("image"));
  REQUIRE(image->check().has_value());
  CHECK(pairs_of(*image, "key").size() == 3000);
}

TEST_CASE("a snapshot can be given up at any time") {
  const TempDir dir;
  SnapshotFixture f{dir};
  f.write(1, 20'000, 1, std::string(500, 'v'));
  for (int asked = 0; asked < 3; ++asked) {
    auto stream = f.file.open_snapshot();
    if (asked == 1) stream->next([](const ChunkResult&) {});  // never waited for
    if (asked == 2) REQUIRE(f.next(*stream).has_value());
    stream.reset();
  }
  const auto again = f.file.open_snapshot();
  CHECK(f.read_all(*again).size() > 10'000'000);
}

TEST_CASE("a table that cannot be read is an error of the stream") {
  const TempDir dir;
  SnapshotFixture f{dir};
  f.write(1, 100, 1, "v");
  std::filesystem::rename(f.path, f.path + "x");
  const auto stream = f.file.open_snapshot();
  const auto chunk = f.next(*stream);
  REQUIRE_FALSE(chunk.has_value());
  CHECK(chunk.error().code == Code::unavailable);
  std::filesystem::rename(f.path + "x", f.path);
}
