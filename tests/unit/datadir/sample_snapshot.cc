#include "tests/unit/datadir/sample_snapshot.h"

#include <fstream>

#include "common/boltfile/file_writer.h"
#include "common/boltfile/trailer.h"
#include "server/membership/initial_cluster.h"
#include "server/mvcc/stored_form.h"

namespace quorate::datadir::testing {
namespace {

mvcc::RowPtr tombstone(std::int64_t main, std::string_view key) {
  mvcc::Row::Fields fields;
  fields.revision = {Revision{main}, 0};
  fields.kind = mvcc::RowKind::tombstone;
  return mvcc::RowPtr::make(fields, key, {});
}

}  // namespace

mvcc::RowPtr put(mvcc::RevisionPair at, std::int64_t created, std::int64_t version,
                 std::string_view key, std::string_view value) {
  mvcc::Row::Fields fields;
  fields.revision = at;
  fields.create_revision = Revision{created};
  fields.version = version;
  fields.lease = LeaseId{7};
  return mvcc::RowPtr::make(fields, key, value);
}

SampleSnapshot::SampleSnapshot() {
  rows = {put({Revision{2}}, 2, 1, "a", "one"), put({Revision{3}}, 3, 1, "b", ""),
          put({Revision{4}}, 2, 2, "a", "two"), tombstone(5, "b"),
          put({Revision{6}}, 2, 3, "a", "three")};
  for (const char* name : {"alarm", "auth", "authRoles", "authUsers", "cluster", "lease", "members",
                           "members_removed", "meta"}) {
    buckets[name];
  }
}

std::string SampleSnapshot::image() const {
  auto all = buckets;
  for (const auto& row : rows) {
    std::string key;
    std::string value;
    mvcc::append_stored_key(*row, key);
    mvcc::append_stored_value(*row, value);
    all["key"][key] = value;
  }
  std::map<std::string, boltfile::PairList> lists;
  std::vector<boltfile::FileWriter::BucketSource> sources;
  for (const auto& [name, pairs] : all) {
    for (const auto& [key, value] : pairs) lists[name].add(key, value);
    sources.push_back({name, &lists[name]});
  }
  auto writer = boltfile::FileWriter::plan(std::move(sources));
  ENSURE(writer.has_value());
  std::string bytes;
  ENSURE(writer->write_to([&](std::string_view chunk) -> Status {
    bytes += chunk;
    return {};
  }));
  return bytes;
}

std::string SampleSnapshot::with_hash() const {
  std::string bytes = image();
  boltfile::Sha256 hash;
  hash.add(bytes);
  const auto digest = hash.finish();
  bytes.append(reinterpret_cast<const char*>(digest.data()), digest.size());
  return bytes;
}

SnapshotImport import_into(const TempDir& dir, const std::string& snapshot) {
  const auto cluster = membership::parse_initial_cluster("default=http://localhost:2380");
  return {.snapshot = snapshot,
          .place = {dir.path() / "new", {}},
          .cluster = {*cluster, "default", "etcd-cluster"}};
}

void write_file(const std::string& path, const std::string& bytes) {
  std::ofstream{path, std::ios::binary} << bytes;
}

}  // namespace quorate::datadir::testing
