// Writes the backend as a snapshot in etcd's format: the same content in the same buckets.
//
//   key                the rows of the table `revisions`; see mvcc/stored_form.h
//   meta, lease, ...   the buckets of the same names; consistent_index and term as 8 bytes,
//                      big-endian
//   v2                 the v2 store, if it has any keys; see server/v2store/stored_node.h
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/boltfile/file_writer.h"
#include "server/backend/snapshot/snapshot_meta.h"
#include "server/backend/sqlite/sqlite.h"

namespace quorate::backend {

// Sees the backend as it was at construction. Thread: one thread. Failures throw SqliteError.
// The file gets its end only if the backend matches its manifest.
class EtcdSnapshot {
 public:
  // etcd keeps the cluster version of a file that it restores, and refuses to start if that version
  // is above its own. So a backup says at most 3.5 there, and has no downgrade. From 3.6 on, the
  // real version is under `storageVersion` in the bucket `cluster`, where etcd does not look.
  enum class Use : std::uint8_t { member, backup };

  // The writer fails soon after any thread sets `is_cancelled`. The flag must outlive this object.
  EtcdSnapshot(const std::string& backend_path, const std::atomic<bool>& is_cancelled,
               Use use = Use::member);

  [[nodiscard]] SnapshotMeta meta() { return meta_of(database_); }
  [[nodiscard]] Revision last_row_revision();        // 0 if there is no row
  [[nodiscard]] std::string scheduled_compaction();  // as in the bucket `meta`, or empty
  // The v2 store, including the members, in the form that members send to each other.
  [[nodiscard]] Result<std::string> document();

  // Makes the first of two passes over the backend. Call only once. The file gets the `extra`
  // buckets too; their sources must outlive the writer. An extra bucket replaces the backend's
  // bucket of that name, or removes it if its source is null.
  [[nodiscard]] Result<boltfile::FileWriter> plan(
      std::vector<boltfile::FileWriter::BucketSource> extra = {});

 private:
  const std::atomic<bool>& is_cancelled_;
  Use use_;
  Database database_;
  Transaction transaction_;
  std::vector<std::unique_ptr<boltfile::PairSource>> sources_;
};

}  // namespace quorate::backend
