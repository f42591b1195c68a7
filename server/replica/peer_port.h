// Between the replica and the other members.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/callback.h"
#include "common/result.h"
#include "server/membership/members.h"
#include "server/raft/types.h"

namespace quorate::replica {

// Seconds that a lease runs from now on; 0 when there is no such lease.
using LeaseRenewed = Callback<void(Result<std::int64_t>)>;

struct LeaseView {
  std::optional<std::int64_t> remaining{};  // whole seconds; nothing: there is no such lease
  std::int64_t granted = 0;
  std::vector<std::string> keys{};  // that hang on it; empty when another member was asked
};
using LeaseFound = Callback<void(Result<LeaseView>)>;

// All members, once the change is applied.
using MembersChanged = Callback<void(Result<std::vector<membership::Member>>)>;

// HashKV: the checksum of a member's history. Members with the same history have the same.
struct KvHash {
  Revision at;         // up to here
  Revision compacted;  // until then
  Revision newest;     // of the whole store
  std::uint32_t value = 0;
};
using KvHashed = Callback<void(Result<KvHash>)>;

// How far a member has come. Members with the same history have the same revisions at the same
// applied index.
struct Position {
  Index applied;
  Revision revision;
  Revision compacted;
  bool has_first_entry = false;  // false: its log begins behind a snapshot
  bool is_serving = false;       // it has passed its own check, and serves clients
  Term leads{};                  // 0 unless it is the leader
  Index last{};                  // of its log
};
// An error: the member does not respond. Nothing: it responds, but its version tells no position.
using Probed = Callback<void(Result<std::optional<Position>>)>;

// To the others. Messages may be lost, never changed.
class PeerPort {
 public:
  virtual ~PeerPort() = default;
  virtual void send(std::vector<raft::Message> messages) = 0;
  // Who belongs to the cluster from now on, this member included.
  virtual void set_members(const membership::Members& /*members*/) {}
  // Asks the leader, which alone measures the time of leases. Calls back later, or never if the
  // leader is no member any more.
  virtual void renew_lease(MemberId /*leader*/, LeaseId /*id*/, LeaseRenewed /*done*/) {}
  virtual void look_up_lease(MemberId /*leader*/, LeaseId /*id*/, LeaseFound /*done*/) {}
  // The same: it alone knows how far a learner is.
  virtual void promote_member(MemberId /*leader*/, MemberId /*id*/, MembersChanged /*done*/) {}
  // Asks for the checksum of its history up to `at`; 0 is its newest revision. Calls back likewise.
  // The error `unimplemented` says that its version makes no checksum comparable to ours.
  virtual void ask_hash(MemberId /*member*/, Revision /*at*/, KvHashed /*done*/) {}
  // Asks for its position. Calls back likewise.
  virtual void probe(MemberId /*member*/, Probed /*done*/) {}
};

// From the others, and what became of messages to them. Never called from within send().
class PeerListener {
 public:
  virtual ~PeerListener() = default;
  // With a snapshot's message its state has come, and is safe on the disk.
  virtual void receive(raft::Message message) = 0;
  // A message to this member was lost.
  virtual void unreachable(MemberId peer) = 0;
  // The snapshot for this member has arrived, or was lost.
  virtual void snapshot_reported(MemberId peer, bool arrived) = 0;
  // A member takes this one for the leader. An error when it is not.
  virtual void renew_lease(LeaseId id, LeaseRenewed done) = 0;
  virtual void look_up_lease(LeaseId id, LeaseFound done) = 0;
  virtual void promote_member(MemberId id, MembersChanged done) = 0;
  virtual void hash_kv(Revision at, KvHashed done) = 0;
  // Nothing until the member has started.
  [[nodiscard]] virtual std::optional<Position> position() const { return {}; }
  // Another member says that this one was removed: nobody will speak with it any more.
  virtual void removed() = 0;
};

}  // namespace quorate::replica
