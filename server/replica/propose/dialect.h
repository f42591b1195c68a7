// What a member may propose, so that every member applies it alike. The other members may be etcds
// of the cluster's version, now or after the operator has gone back to etcd.
//
// A member checks these rules before it proposes. Applying an entry never consults them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "server/replica/apply/state_machine.h"

namespace quorate::replica {

// etcd 3.6 and later have no v2 store. An error if such an etcd may be among the started members.
[[nodiscard]] Status may_propose_v2(const StateMachine& state);

// Such an etcd also crashes on a v2 request in the log, and it gets entries before it has said who
// it is. So wherever it can be a member, the entry has a form that it passes over.
[[nodiscard]] Command make_v2_command(const StateMachine& state, MemberId self,
                                      v2store::Command request);

// Before 3.7, etcd parses more strictly than we do, and crashes on an entry that it cannot parse.
// Encodes the request as we understood it. Nothing if the client's own bytes may go into the log.
[[nodiscard]] std::optional<std::string> encoded_for_etcd(const StateMachine& state,
                                                          const Request& request);

// The identity for the entry's header. We let root revoke a lease with an old auth revision, and
// etcd before 3.4.27 and 3.5.10 does not. So such an entry gets a revision that never becomes old.
[[nodiscard]] auth::Identity identity_for_etcd(const StateMachine& state, auth::Identity who,
                                               const Request& request);

// etcd 3.4 ignores the hash of a password, and would give the user the empty password. True if the
// entry must hold the password beside its hash.
[[nodiscard]] bool needs_plain_passwords(const StateMachine& state);

// The limit for a new learner. It is raised by the read replicas that do not count, so that a
// release without read replicas applies the entry alike.
// Before 3.6, etcd refuses a second learner whatever the entry says.
// Earlier releases made clusters of version 3.5, so there the flag counts once all are upgraded.
[[nodiscard]] std::size_t learner_limit(const StateMachine& state, std::size_t configured);

// Before 3.7, an etcd that has not proposed a transaction drops the ranges of its two branches
// unchecked. It then applies writes that the proposer refuses because of such a range. True if the
// proposer must add with_range_guards().
[[nodiscard]] bool may_drop_ranges(const StateMachine& state);

// True if the request must not be proposed without the permission, because an etcd might apply it.
// Such an etcd may drop a transaction's denied range. And before 3.5.36, it checks no permission
// during a NOSPACE alarm, which may be raised while the request is under way. That alarm stops
// puts.
[[nodiscard]] bool needs_early_permission(const StateMachine& state, const Request& request);

// Repeats the ranges at a given revision in a nested transaction at the end of their branch, where
// every etcd checks them. Nothing if the request has no such range.
//
//   put k; get j at 99   becomes   put k; get j at 99; txn { count j at 99 }
[[nodiscard]] std::optional<etcdserverpb::TxnRequest> with_range_guards(
    const etcdserverpb::TxnRequest& request);

}  // namespace quorate::replica
