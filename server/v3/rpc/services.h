// What the RPC handlers work with.
#pragma once

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "common/log/log.h"
#include "common/version.h"
#include "server/auth/password/password_checker.h"
#include "server/backend_port/maintenance_port.h"
#include "server/http/response_budget.h"
#include "server/membership/rollout.h"
#include "server/replica/base/errors.h"
#include "server/replica/replica.h"
#include "server/v3/rpc/call.h"
#include "server/v3/rpc/lasting_calls.h"
#include "server/v3/rpc/leader_gate.h"
#include "server/v3/rpc/offload.h"
#include "server/v3/rpc/respond.h"

namespace quorate::v3 {

class Auditor;
class Inspection;
class SnapshotResponder;

// The text is that of Go's gRPC.
[[nodiscard]] inline Error response_too_large(std::size_t bytes, std::size_t bytes_max) {
  return {Code::resource_exhausted, "grpc: trying to send message larger than max (" +
                                        std::to_string(bytes) + " vs. " +
                                        std::to_string(bytes_max) + ")"};
}

[[nodiscard]] inline Error response_unread() {
  return {Code::deadline_exceeded, "the client has not read the response for too long"};
}

[[nodiscard]] inline Error still_starting() {
  return {Code::unavailable,
          "etcdserver: this member has not caught up with its cluster yet; ask another member"};
}

// A starting member's data may be old, or not even the cluster's: it serves only Overview. A
// stopping member still serves the calls that reach it.
enum class Phase : std::uint8_t { starting, serving, stopping };

struct ServiceLimits {
  int txn_ops_max = 128;
  // Unary requests that take longer are logged.
  std::chrono::nanoseconds slow_request = std::chrono::milliseconds{300};
  std::chrono::nanoseconds response_timeout = std::chrono::hours{1};  // see net::Limits
};

// The checks that v3 makes against the users of v2: see v2_root.h.
struct V2Users {
  std::function<bool()> has_authentication = [] { return false; };
  // Calls back with true for a user with the role root. `login`: an Authorization header.
  std::function<void(std::string login, std::string common_name, Callback<void(Result<bool>)> done)>
      check_root{};
};

// What the health checks and the status say while Services::is_corrupt.
inline constexpr std::string_view kCorrupt = "this member's data is damaged; see its log";
// What they say while MaintenancePort::has_failed_read().
inline constexpr std::string_view kUnreadable = "this member's disk fails reads with an I/O error";
// What they say while ResponseBudget::is_starved().
inline constexpr std::string_view kStarved =
    "reads wait for memory: slow clients hold all of --client-memory-bytes";

// Thread: main. Outlives the calls.
struct Services {
  replica::Replica& replica;
  replica::MaintenancePort& maintenance;
  auth::PasswordChecker& passwords;
  http::ResponseBudget& budget;
  ServiceLimits limits;
  bool has_certificate_users = false;       // --client-cert-auth: certificates name users
  std::vector<std::string> backup_users{};  // they may save a snapshot without the root role
  LastingCalls lasting{};
  std::vector<SnapshotResponder*> snapshots{};  // being sent to clients
  Log log{};
  Phase phase = Phase::serving;
  LeaderGate leader_gate{};
  V2Users v2_users{};
  Offload offload{};
  Offload long_texts{};              // see large/long_text.h
  Inspection* inspection = nullptr;  // null in programs without threads and files
  Auditor* auditor = nullptr;        // null without an audit log
  bool is_corrupt = false;           // the member has found corruption in its own files
  bool is_stopped = false;           // the member is about to exit, and refuses all calls
  bool is_removed = false;           // it exits because its cluster has removed it
  bool has_root_password = false;    // authentication may be turned on while the member starts
  membership::RolloutCheck rollout_check{};  // of /readyz?include=peers

  // Call with the leader's response to each call that has passed the gate.
  template <class Value>
  void leave_leader_gate(const Result<Value>& response) {
    if (!response && !has_leader()) leader_gate.fail_waiting(response.error());
    leader_gate.leave();
  }
  // The etcd release that this member reports. A starting member may be replaying entries from
  // before an upgrade. It reports the newest release, because etcd 3.5 would lower the cluster
  // version to an older one.
  [[nodiscard]] std::string_view version() const {
    return phase == Phase::starting ? kApiVersion : spoken_version(replica.cluster_version());
  }
  [[nodiscard]] replica::Counters& counters() const { return replica.state().counters(); }
  [[nodiscard]] bool is_leader() const { return replica.node().role() == raft::Role::leader; }
  [[nodiscard]] bool has_leader() const { return replica.leader() != MemberId{}; }
  // As VoterLink::is_fit, except for the lag, which the other members judge.
  [[nodiscard]] bool is_fit() const {
    return phase == Phase::serving && !is_corrupt && !maintenance.has_failed_read();
  }
  // True for a learner that is not a read replica.
  [[nodiscard]] bool refuses_as_learner() const {
    const auto* const self = replica.state().members().find(replica.config().id);
    return self != nullptr && self->is_learner && !replica.config().is_read_replica;
  }
  [[nodiscard]] Header header() const { return header_at(replica.store().revision()); }
  [[nodiscard]] Header header_at(Revision revision) const {
    return {replica.config().cluster, replica.config().id, revision, replica.raft_status().term};
  }
};

}  // namespace quorate::v3
