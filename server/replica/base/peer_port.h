// The interfaces between the replica and the other members.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/callback.h"
#include "common/function_ref.h"
#include "common/result.h"
#include "server/membership/members.h"
#include "server/mvcc/times/time_span.h"
#include "server/raft/types.h"

namespace quorate::replica {

// Receives the lease's new TTL in seconds; 0 if there is no such lease.
using LeaseRenewed = Callback<void(Result<std::int64_t>)>;

struct LeaseView {
  std::optional<std::int64_t> remaining{};  // whole seconds; nothing: there is no such lease
  std::int64_t granted = 0;
  // Visits the attached keys, during the callback only. Null in a response from another member.
  std::function<void(FunctionRef<void(std::string_view)>)> visit_keys{};
};
using LeaseFound = Callback<void(Result<LeaseView>)>;

// Receives all members, once the change is applied.
using MembersChanged = Callback<void(Result<std::vector<membership::Member>>)>;

enum class HashKind : std::uint8_t {
  etcd,  // HashKV, which reads the whole history
  // The sum of the rows' checksums, which the backend keeps. Equal sums show equal histories.
  // Different sums prove nothing: a backend from etcd may hold rows that others have dropped.
  sum,
};

// Asks for the hash of the history up to `at`; 0 means the member's newest revision.
struct HashQuery {
  HashKind kind = HashKind::etcd;
  Revision at{};
  // The hash is that of a member whose last compaction was at this revision, and a member that has
  // not reached `at` waits for it. So members that keep compacting have comparable hashes. Without
  // this revision or `at`, a member takes its own last compaction, as etcd always does.
  std::optional<Revision> compacted{};
};

// The hash of a member's history.
struct KvHash {
  Revision at;         // the last revision hashed
  Revision compacted;  // the compacted revision at the time of hashing
  Revision newest;     // the store's current revision
  std::uint32_t value = 0;
  MemberId origin{};  // of the backend that was verified for this hash (BackendPort::verify)
};
using KvHashed = Callback<void(Result<KvHash>)>;

// How far a member has come. Members with the same history have the same revisions at the same
// applied index.
struct Position {
  Index applied;
  Revision revision;
  Revision compacted;
  bool has_first_entry = false;  // false: its log begins after a snapshot
  bool is_serving = false;       // it has passed its own check, and serves clients
  Term leads{};                  // its term if it is the leader, otherwise 0
  Index last{};                  // the last index of its log
  std::int64_t quota_bytes = 0;  // negative: none
  std::int64_t data_bytes = 0;   // that count towards this quota
};
// An error means that the member does not respond. An empty optional means that it responds, but
// its version reports no position.
using Probed = Callback<void(Result<std::optional<Position>>)>;

// The times that a member knows, from a given revision up to `last`.
struct TimePage {
  static constexpr std::size_t kSpansMax = 1000;
  std::vector<mvcc::TimeSpan> spans;
  Revision last;
};
using TimesTold = Callback<void(Result<TimePage>)>;

// Sends to the other members. Messages may be lost, but never changed.
class PeerPort {
 public:
  virtual ~PeerPort() = default;
  virtual void send(std::vector<raft::Message> messages) = 0;
  // Sets the members of the cluster, this member included.
  virtual void set_members(const membership::Members& /*members*/) {}
  // These two ask the leader, because only the leader tracks when leases expire. They call back
  // later, or never if the leader has been removed from the cluster.
  virtual void renew_lease(MemberId /*leader*/, LeaseId /*id*/, LeaseRenewed /*done*/) {}
  virtual void look_up_lease(MemberId /*leader*/, LeaseId /*id*/, LeaseFound /*done*/) {}
  // Also asks the leader, because only the leader knows a learner's progress.
  virtual void promote_member(MemberId /*leader*/, MemberId /*id*/, MembersChanged /*done*/) {}
  // Asks a member for the hash of its history. Calls back as above. The error `unimplemented` means
  // that its version has no hash comparable to ours.
  virtual void ask_hash(MemberId /*member*/, const HashQuery& /*query*/, KvHashed /*done*/) {}
  // Asks a member for its position. Calls back as above.
  virtual void probe(MemberId /*member*/, Probed /*done*/) {}
  // Asks a member when the revisions from `from` on were made. Calls back as above.
  virtual void ask_times(MemberId /*member*/, Revision /*from*/, TimesTold /*done*/) {}
};

// Receives messages from the other members, and delivery reports. Never called from within send().
class PeerListener {
 public:
  virtual ~PeerListener() = default;
  // A snapshot message arrives only after the snapshot's data is durable on the disk.
  virtual void receive(raft::Message message) = 0;
  // A message to `peer` was lost.
  virtual void unreachable(MemberId peer) = 0;
  // The process of `peer` seems to have ended. Repeated while its addresses refuse connections.
  virtual void gone(MemberId /*peer*/) {}
  // The snapshot for `peer` has arrived, or was lost.
  virtual void snapshot_reported(MemberId peer, bool arrived) = 0;
  // Requests from other members. The first three are for the leader, and fail on any other member.
  virtual void renew_lease(LeaseId id, LeaseRenewed done) = 0;
  virtual void look_up_lease(LeaseId id, LeaseFound done) = 0;
  virtual void promote_member(MemberId id, MembersChanged done) = 0;
  virtual void hash_kv(const HashQuery& query, KvHashed done) = 0;
  // Nothing until the member has started.
  [[nodiscard]] virtual std::optional<Position> position() const { return {}; }
  [[nodiscard]] virtual TimePage times(Revision /*from*/) const { return {}; }
  // This member has applied its own removal.
  virtual void removed() = 0;
  // Another member says that this one was removed. A forced member says that of all others.
  virtual void rejected() { removed(); }
};

}  // namespace quorate::replica
