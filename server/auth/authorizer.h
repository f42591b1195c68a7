// Checks permissions. Every operation is checked here: either when the call arrives, or when its
// entry is applied, with the identity in the entry's header.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/function_ref.h"
#include "common/id.h"
#include "common/result.h"
#include "server/auth/fwd.h"
#include "server/auth/store.h"

namespace quorate::auth {

// Lists the keys that are attached to leases. The code that connects auth/ and lease/ implements
// it.
class LeaseKeys {
 public:
  virtual ~LeaseKeys() = default;
  // The lease's least key that is not less than `from`. A lease that does not exist has no keys.
  [[nodiscard]] virtual std::optional<std::string_view> first_key(LeaseId lease,
                                                                  std::string_view from) const = 0;
  // Stops when `visit` returns false.
  virtual void visit_leases(FunctionRef<bool(LeaseId)> visit) const = 0;
};

// Calls that name no keys. needs_of() in authorizer.cc says which need a user or root.
enum class Action : std::uint8_t {
  show_auth_status,
  show_status,
  list_members,
  list_alarms,
  grant_lease,
  revoke_lease,  // checked at the call; the lease's keys are checked on apply
  change_alarms,
  change_members,  // add, remove, update, promote
  change_auth,     // enable, disable; change or list users and roles
  show_busiest,    // the prefixes and clients with the most requests
  show_authors,    // the other users that have made revisions
  show_settings,   // those of the member itself
  compact,
  defragment,
  downgrade,
  hash,  // Hash, HashKV
  move_leader,
  snapshot,
};

struct PutAccess {
  std::string_view key;
  LeaseId lease;
  bool prev_kv = false;
};

// Lock and Campaign: they write a key under a name and watch all keys under it.
struct ClaimAccess {
  std::string_view name;
  std::string_view key;
  LeaseId lease;
};

// Thread: main. While authentication is off everything is permitted.
class Authorizer {
 public:
  Authorizer(const Store& store, const LeaseKeys& leases) : store_{store}, leases_{leases} {}

  [[nodiscard]] Status may(const Identity& who, Action action) const;

  // Operations on keys. An operation that names no key (an empty transaction) is open to everybody.
  [[nodiscard]] Status range(const Identity& who, std::string_view key,
                             std::string_view range_end) const;
  // The keys that `who` may read; null for all keys. Valid until the store changes.
  [[nodiscard]] Result<const IntervalSet*> readable(const Identity& who) const;
  [[nodiscard]] Status put(const Identity& who, const PutAccess& put) const;
  [[nodiscard]] Status delete_range(const Identity& who,
                                    const etcdserverpb::DeleteRangeRequest& request) const;
  // Checks the compares and both branches, nested ones included, whichever branch will be taken.
  [[nodiscard]] Status txn(const Identity& who, const etcdserverpb::TxnRequest& request) const;
  [[nodiscard]] Status watch(const Identity& who, std::string_view key,
                             std::string_view range_end) const;
  [[nodiscard]] Status claim(const Identity& who, const ClaimAccess& claim) const;

  // Operations on leases. Revoking deletes the lease's keys, so it needs write permission for them.
  [[nodiscard]] Status lease_revoke(const Identity& who, LeaseId lease) const;
  [[nodiscard]] Status lease_keep_alive(const Identity& who, LeaseId lease) const;
  enum class Shows : bool { time, keys };
  [[nodiscard]] Status lease_time_to_live(const Identity& who, LeaseId lease, Shows shows) const;
  [[nodiscard]] Status lease_list(const Identity& who) const;

  // Users may look at themselves, and at the roles they have.
  [[nodiscard]] Status user_get(const Identity& who, std::string_view user) const;
  [[nodiscard]] Status role_get(const Identity& who, std::string_view role) const;

 private:
  class Rights;

  [[nodiscard]] Status check_user(const Identity& who) const;
  [[nodiscard]] Status check_root(const Identity& who) const;
  [[nodiscard]] Status check_put(const Identity& who, const Rights& rights,
                                 const PutAccess& put) const;
  [[nodiscard]] Status check_txn(const Identity& who, const Rights& rights,
                                 const etcdserverpb::TxnRequest& request) const;
  [[nodiscard]] Status check_op(const Identity& who, const Rights& rights,
                                const etcdserverpb::RequestOp& op) const;
  [[nodiscard]] Status check_lease(const Identity& who, const Rights& rights, Access access,
                                   LeaseId lease) const;

  const Store& store_;
  const LeaseKeys& leases_;
};

}  // namespace quorate::auth
