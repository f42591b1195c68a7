// A small snapshot file, made pair by pair.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "server/datadir/snapshot/import_snapshot.h"
#include "server/mvcc/row.h"
#include "tests/unit/common/temp_dir.h"

namespace quorate::datadir::testing {

[[nodiscard]] mvcc::RowPtr put(mvcc::RevisionPair at, std::int64_t created, std::int64_t version,
                               std::string_view key, std::string_view value);

struct SampleSnapshot {
  // By bucket, then by key. image() adds `rows` to the bucket "key".
  std::map<std::string, std::map<std::string, std::string>> buckets;
  std::vector<mvcc::RowPtr> rows;

  // Five changes of two keys, revisions 2 to 6.
  SampleSnapshot();

  [[nodiscard]] std::string image() const;      // without the hash
  [[nodiscard]] std::string with_hash() const;  // as `snapshot save` leaves it
};

// The import that `quoratectl snapshot restore` would request: one member, in DIR/new.
[[nodiscard]] SnapshotImport import_into(const TempDir& dir, const std::string& snapshot);

void write_file(const std::string& path, const std::string& bytes);

}  // namespace quorate::datadir::testing
