// A state that the leader sends, on its way into this member: it becomes a table beside the
// member's own, until the member takes that over.
//
//   member/received/ANY/                 while it comes
//   member/received/TERM-INDEX.db        whole and durable
//
// The log decides. What a crash can leave:
//   the log does not begin behind this entry  nobody needs the table: the next start removes it
//   it does                                   the next start puts it in place of the member's own
#pragma once

#include <atomic>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "common/log/log.h"
#include "common/result.h"
#include "server/datadir/layout.h"
#include "server/raft/types.h"
#include "server/replica/snapshot_format.h"

namespace quorate::datadir {

// Thread: one thread. Memory does not grow with the state.
class SnapshotReceiver {
 public:
  // `document`: what came with etcd's file; see v2/store/document/document.h. Once `is_cancelled`,
  // by any thread, it soon fails; that outlives it.
  SnapshotReceiver(const Layout& place, raft::SnapshotMeta snapshot, replica::SnapshotFormat form,
                   std::string document, const std::atomic<bool>& is_cancelled);
  ~SnapshotReceiver();  // removes what is not finished
  SnapshotReceiver(const SnapshotReceiver&) = delete;
  SnapshotReceiver& operator=(const SnapshotReceiver&) = delete;

  // The next piece of the image.
  [[nodiscard]] Status append(std::string_view chunk);
  // There are no more. Afterwards the table is there, and stays after a power cut.
  [[nodiscard]] Status finish();

 private:
  [[nodiscard]] Status begin();
  [[nodiscard]] Status check_space();
  [[nodiscard]] std::filesystem::path came_as() const;
  [[nodiscard]] Status make_backend() const;
  [[nodiscard]] Status go_on() const;

  Layout place_;
  raft::SnapshotMeta snapshot_;
  replica::SnapshotFormat form_;
  std::string document_;
  const std::atomic<bool>& is_cancelled_;
  std::filesystem::path directory_;  // empty: not begun
  int snapshot_data_ = -1;
  std::uint64_t unchecked_bytes_ = 0;
  std::uint32_t hash_ = 0;  // CRC-32C of all that came
};

// Where the state at this point of the log is, if it was received.
[[nodiscard]] std::filesystem::path received_backend(const Layout& place, Index index, Term term);
// Removes all that a member whose state is at `index` does not need.
void remove_received(const Layout& place, Index index);
// The same when nothing is being received.
void remove_all_received(const Layout& place);

}  // namespace quorate::datadir
