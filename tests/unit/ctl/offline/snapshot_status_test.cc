#include "ctl/offline/snapshot_status.h"

#include <fstream>

#include <doctest/doctest.h>

#include "common/boltfile/file_writer.h"
#include "common/crc32c.h"
#include "proto/kv.pb.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::ctl;
using namespace quorate::ctl::offline;

namespace {

// A key of the bucket "key": main revision, '_', sub revision, and a mark if it is a deletion.
std::string revision_key(char main, const std::string& mark = {}) {
  return std::string(7, '\0') + main + '_' + std::string(8, '\0') + mark;
}

std::string record(const std::string& key, const std::string& value = {}) {
  mvccpb::KeyValue kv;
  kv.set_key(key);
  kv.set_value(value);
  return kv.SerializeAsString();
}

// The snapshot's key changes, in revision order.
const std::vector<std::pair<std::string, std::string>> kChanges{
    {revision_key(2), record("app/a", "1")}, {revision_key(3), record("app/b", "2")},
    {revision_key(5), record("app/a", "3")}, {revision_key(7), record("c", "4")},
    {revision_key(9, "t"), record("app/b")},
};

std::string image() {
  boltfile::PairList keys;
  for (const auto& [key, value] : kChanges) keys.add(key, value);
  boltfile::PairList meta;
  meta.add("consistent_index", std::string(8, 'x'));
  meta.add("storageVersion", "3.6.0");
  auto writer = boltfile::FileWriter::plan({{"key", &keys}, {"meta", &meta}});
  REQUIRE(writer.has_value());
  std::string bytes;
  const auto take = [&](std::string_view chunk) -> Status {
    bytes += chunk;
    return {};
  };
  REQUIRE(writer->write_to(take).has_value());
  return bytes;
}

void write(const std::string& path, const std::string& bytes) {
  std::ofstream{path, std::ios::binary} << bytes;
}

}  // namespace

TEST_CASE("the status shows a snapshot's hash, revision, live keys, size and version") {
  const TempDir dir;
  const std::string path = dir.file("x.db");
  const std::string bytes = image();
  write(path, bytes + std::string(32, '#'));  // the trailer is not looked at
  const auto status = snapshot_status(path);
  REQUIRE(status.has_value());
  std::uint32_t crc = crc32c(0, "key");
  for (const auto& [key, value] : kChanges) crc = crc32c(crc, key + value);
  crc = crc32c(crc, "metaconsistent_indexxxxxxxxxstorageVersion3.6.0");
  CHECK(status->hash == crc);
  CHECK(status->revision == 9);
  CHECK(status->keys == 2);
  CHECK(status->version == "3.6.0");
  CHECK(status->bytes == bytes.size());
}

TEST_CASE("a file of another format is refused in bbolt's words") {
  const TempDir dir;
  CHECK(snapshot_status(dir.file("nosuch")).error().message ==
        "stat " + dir.file("nosuch") + ": no such file or directory");
  write(dir.file("text"), "not a database");
  CHECK(snapshot_status(dir.file("text")).error().message == "invalid database");
}

TEST_CASE("corruption is found wherever it is") {
  const TempDir dir;
  std::string bytes = image();
  const auto at = bytes.find(revision_key(5));
  REQUIRE(at != std::string::npos);
  bytes[at] = '\x7f';  // no longer in order
  write(dir.file("x.db"), bytes);
  CHECK(snapshot_status(dir.file("x.db"))
            .error()
            .message.starts_with("snapshot file integrity check failed. 1 errors found.\n"));
}
