// The errors of requests that common/etcd_error.h lacks.
#pragma once

#include <string>
#include <string_view>

#include "common/etcd_error.h"
#include "server/auth/errors.h"
#include "server/raft/node.h"

namespace quorate::replica {

// Advice for the operator of a member whose data can no longer be used.
inline constexpr std::string_view kHowToReplaceMember =
    "Move this member's data directory away, and start it with --join and a client URL of another "
    "member, in place of --initial-cluster";

[[nodiscard]] inline std::string message_about(raft::LogConflict conflict) {
  const std::string what =
      conflict == raft::LogConflict::lost_entries
          ? "this member lacks Raft log entries that it has acknowledged before"
          : "the leader's Raft log contradicts entries that this member has committed";
  return what +
         ". That happens when some members are restored from a snapshot or from a copy of their "
         "disk while others keep their data. To keep the data of the others: " +
         std::string{kHowToReplaceMember} +
         ". To roll back to a snapshot: stop all members, and restore all from the same snapshot";
}

[[nodiscard]] inline Error withdrawn() {
  return {Code::cancelled, "etcdserver: request canceled"};
}
[[nodiscard]] inline Error state_replaced() {
  return {Code::unavailable, "etcdserver: this member has taken over a snapshot"};
}
inline constexpr etcd_error::ServerError kNoDiskSpace{
    Code::resource_exhausted, "etcdserver: no space on the disk of the data directory"};
[[nodiscard]] inline Error transfer_timed_out() {
  return {Code::unknown, "etcdserver: request timed out, leader transfer took too long"};
}
inline constexpr etcd_error::ServerError kProposalDropped{Code::unknown, "raft proposal dropped"};

}  // namespace quorate::replica
