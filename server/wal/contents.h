// The contents of a WAL, as values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/id.h"
#include "server/raft/types.h"

namespace quorate::wal {

// The member that owns the WAL. Written once, and checked by the server at every start.
struct Identity {
  ClusterId cluster;
  MemberId member;

  friend bool operator==(const Identity&, const Identity&) = default;
};

// The result of reading an existing WAL.
struct Contents {
  Identity identity;
  raft::HardState hard_state;
  // The newest snapshot record that the WAL still holds; index 0 if there is none. A record from
  // before the released index may be gone: the backend has that state.
  raft::SnapshotMeta snapshot;
  Index start_index;                       // the entry before entries.front()
  Term start_term;                         // and its term
  std::vector<raft::Entry> entries;        // all entries that the WAL still holds
  bool is_begun = false;                   // something was ever appended
  std::uint64_t torn_bytes = 0;            // cut from the end: a write that a crash interrupted
  std::vector<std::string> ignored_files;  // other files in the WAL's directory
};

}  // namespace quorate::wal
