// The table as etcd's file has it: the same content in the same buckets.
//
//   key                    the rows: revisions, see mvcc/stored_form.h
//   meta, lease, ...       the small tables of the same names; the two numbers of meta as 8 bytes,
//                          big-endian
//   v2                     the keyspace of version 2, if it has any keys; see
//   v2/store/stored_node.h
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "common/boltfile/file_writer.h"
#include "server/backend/snapshot/snapshot_meta.h"
#include "server/backend/sqlite.h"

namespace quorate::backend {

// Thread: one thread. What it gives is of the moment when it was made. Failures throw SqliteError.
class EtcdSnapshot {
 public:
  // Once `is_cancelled`, by any thread, the writer soon fails; it outlives the image.
  EtcdSnapshot(const std::string& backend_path, const std::atomic<bool>& is_cancelled);

  [[nodiscard]] SnapshotMeta place() { return meta_of(database_); }
  // The keyspace of version 2 with the members in it, as members hand it to each other.
  [[nodiscard]] Result<std::string> document();

  // Walks the table for the first time. Once. The file gets the `extra` buckets too; their sources
  // must outlive the writer.
  [[nodiscard]] Result<boltfile::FileWriter> plan(
      std::vector<boltfile::FileWriter::BucketSource> extra = {});

 private:
  const std::atomic<bool>& is_cancelled_;
  Database database_;
  Transaction transaction_;
  std::vector<std::unique_ptr<boltfile::PairSource>> sources_;
};

}  // namespace quorate::backend
