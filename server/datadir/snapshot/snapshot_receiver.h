// Receives a snapshot from the leader and stores it as a second backend file. SnapshotLoader later
// replaces the member's backend with that file.
//
//   member/received/ANY/                 during the transfer
//   member/received/TERM-INDEX.db        complete and durable
//
// After a crash, the WAL decides what the next start does with TERM-INDEX.db:
//   the WAL starts right after that entry  the file replaces the member's backend
//   otherwise                              the file is removed
#pragma once

#include <atomic>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "common/fs/descriptor.h"
#include "common/log/log.h"
#include "common/result.h"
#include "server/backend_port/snapshot_format.h"
#include "server/datadir/layout.h"
#include "server/raft/types.h"

namespace quorate::datadir {

// Thread: one thread. Memory use does not grow with the snapshot.
class SnapshotReceiver {
 public:
  // `document` is the v2 store that comes with etcd's format; see
  // server/v2store/document/document.h. Calls fail soon after any thread sets `is_cancelled`. The
  // flag must outlive this receiver.
  SnapshotReceiver(const Layout& place, raft::SnapshotMeta snapshot, replica::SnapshotFormat format,
                   std::string document, const std::atomic<bool>& is_cancelled);
  ~SnapshotReceiver();  // removes an unfinished snapshot
  SnapshotReceiver(const SnapshotReceiver&) = delete;
  SnapshotReceiver& operator=(const SnapshotReceiver&) = delete;

  // Adds the next chunk of the snapshot.
  [[nodiscard]] Status append(std::string_view chunk);
  // Call after the last chunk. Ensures: the file at received_backend() exists and is durable.
  [[nodiscard]] Status finish();

 private:
  [[nodiscard]] Status begin();
  [[nodiscard]] Status check_space();
  [[nodiscard]] std::filesystem::path incoming_file() const;
  [[nodiscard]] Status make_backend() const;
  [[nodiscard]] Status go_on() const;

  Layout place_;
  raft::SnapshotMeta snapshot_;
  replica::SnapshotFormat format_;
  std::string document_;
  const std::atomic<bool>& is_cancelled_;
  std::filesystem::path directory_;  // empty: not begun
  Descriptor file_;
  bool is_finished_ = false;
  std::uint64_t unchecked_bytes_ = 0;
  std::uint32_t hash_ = 0;  // CRC-32C of all received bytes
};

// The path of the received snapshot with this index and term. The file may not exist.
[[nodiscard]] std::filesystem::path received_backend(const Layout& place, Index index, Term term);
// Removes the received snapshots up to and including `index`.
void remove_received(const Layout& place, Index index);
// Removes all received snapshots, finished or not. Requires: none is being received.
void remove_all_received(const Layout& place);

}  // namespace quorate::datadir
