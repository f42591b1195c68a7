// Raft's values: entries, the state that must survive a crash, and messages. They are plain
// structs; the edges convert them to and from the wire format (proto/raft.proto).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "common/id.h"
#include "common/shared_bytes.h"

namespace quorate::raft {

enum class EntryType : std::uint8_t { normal = 0, conf_change = 1, conf_change_v2 = 2 };

// One slot of the replicated log. Raft does not interpret `data`. It is empty in the entry with
// which a leader begins its term (thesis §6.4).
struct Entry {
  Term term{};
  Index index{};
  EntryType type = EntryType::normal;
  SharedBytes data{};

  friend bool operator==(const Entry&, const Entry&) = default;
};

// The state that must survive a crash (Raft figure 2, "persistent state"). `commit` is only a hint:
// after a crash it may be older than the last known commit index.
struct HardState {
  Term term{};
  MemberId vote{};
  Index commit{};

  friend bool operator==(const HardState&, const HardState&) = default;
};

// The members of the cluster; each list is sorted. The last three fields describe a joint
// configuration. etcd's formats and ours have them, but check_conf() refuses any that is set.
struct ConfState {
  std::vector<MemberId> voters{};
  std::vector<MemberId> learners{};
  std::vector<MemberId> voters_outgoing{};
  std::vector<MemberId> learners_next{};
  bool auto_leave = false;

  friend bool operator==(const ConfState&, const ConfState&) = default;
};

// The point of the log that a snapshot of the state stands for (Raft §7).
struct SnapshotMeta {
  Index index{};
  Term term{};
  ConfState conf{};

  friend bool operator==(const SnapshotMeta&, const SnapshotMeta&) = default;
};

enum class ConfChangeType : std::uint8_t { add_voter = 0, remove = 1, update = 2, add_learner = 3 };

// A membership change concerns one member (thesis §4.1).
struct ConfChange {
  ConfChangeType type = ConfChangeType::add_voter;
  MemberId member{};  // nobody (0) = no change: a change that was refused when it was applied

  friend bool operator==(const ConfChange&, const ConfChange&) = default;
};

// How a leader treats a follower: it searches for the point where their logs agree, streams
// entries, or waits for a snapshot to arrive.
enum class ProgressState : std::uint8_t { probe, replicate, snapshot };

// Same numbers as raftpb.MessageType; the local ones (0, 1, 10, 11, 12) are events here.
enum class MessageType : std::uint8_t {
  propose = 2,
  append = 3,
  append_response = 4,
  vote = 5,
  vote_response = 6,
  snapshot = 7,
  heartbeat = 8,
  heartbeat_response = 9,
  transfer_leader = 13,
  timeout_now = 14,
  read_index = 15,
  read_index_response = 16,
  pre_vote = 17,
  pre_vote_response = 18,
};

// One message between members. Which fields matter depends on the type, as in raftpb.Message.
struct Message {
  MessageType type = MessageType::append;
  MemberId to{};
  MemberId from{};
  Term term{};      // 0 in propose and read_index, which carry no term
  Term log_term{};  // term of the entry at `index`
  Index index{};
  std::vector<Entry> entries{};
  Index commit{};
  bool reject = false;
  Index reject_hint{};
  SharedBytes context{};                   // heartbeat: a round of reads; vote: see election.h
  std::optional<SnapshotMeta> snapshot{};  // type snapshot only; the data travels separately

  friend bool operator==(const Message&, const Message&) = default;
};

}  // namespace quorate::raft
