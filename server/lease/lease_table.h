// The leases and their keys. This part is the same on every member, because only applied entries
// change it. It has no clock: the leader's ExpiryTracker measures the time.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/unordered/unordered_flat_set.hpp>

#include "common/function_ref.h"
#include "common/result.h"
#include "common/rng.h"
#include "server/lease/attached_keys.h"
#include "server/lease/record.h"
#include "server/mvcc/lease_lookup.h"

namespace quorate::lease {

// The minimum TTL in seconds: one and a half election timeouts, so that a lease survives a leader
// change. Counted in whole heartbeats, as in etcd 3.4: an election timeout of 700 ms gives 1 s,
// 1000 ms gives 2 s, and 1400 ms gives 3 s.
[[nodiscard]] std::int64_t shortest_ttl(std::chrono::milliseconds election_timeout,
                                        std::chrono::milliseconds heartbeat);

// Thread: main.
class LeaseTable final : public mvcc::LeaseLookup {
 public:
  // A shorter TTL is raised to `ttl_min`, which must be the same on all members.
  explicit LeaseTable(std::int64_t ttl_min);
  LeaseTable(const LeaseTable&) = delete;
  LeaseTable& operator=(const LeaseTable&) = delete;

  // ---- Applied entries. The caller stores the result. An error changes nothing.

  // As etcd 3.4 does, refuses first a TTL above kTtlMax, then an id in use. A TTL below the
  // minimum, even a negative one, is raised, and the raised TTL is stored and reported.
  [[nodiscard]] Result<Record> grant(LeaseId id, std::int64_t ttl);
  // Removes the lease. The caller deletes its keys in one revision; any that are still attached
  // belong to no lease afterwards. If there are no keys, etcd 3.4 makes no revision.
  [[nodiscard]] Status revoke(LeaseId id);
  // Records the seconds left as the leader saw them; 0 means the whole TTL again. Returns nothing
  // for an unknown lease. That is not an error in etcd, because the lease may have been revoked
  // since.
  std::optional<Record> checkpoint(LeaseId id, std::int64_t remaining);

  // ---- mvcc::LeaseLookup

  [[nodiscard]] bool exists(LeaseId id) const override { return slot_of(id).has_value(); }
  void attach(LeaseId id, std::string_view key) override;
  void detach(std::string_view key) override;
  [[nodiscard]] LeaseId lease_of(std::string_view key) const override;

  // ---- Start-up and received snapshots: clear, all records, then the rows in their order.

  void clear();
  // A TTL below the minimum is raised, as etcd does. Requires: no such lease yet, and a record as
  // parse_record returns it.
  void restore(const Record& record);
  // A row names this lease for the key; 0 for a row without a lease and for a tombstone. Old rows
  // may name leases that are gone.
  void restore_key(LeaseId id, std::string_view key);

  // ---- Queries

  [[nodiscard]] std::optional<Record> find(LeaseId id) const;
  [[nodiscard]] std::size_t size() const { return index_.size(); }
  [[nodiscard]] std::size_t attached_keys() const { return keys_.size(); }
  // The keys whose newest row names a lease that is gone. Earlier releases left such keys when they
  // restored to a revision. They belong to no lease, so no revoke deletes them.
  using Orphans = std::map<std::string, LeaseId, std::less<>>;
  [[nodiscard]] const Orphans& orphans() const { return orphans_; }
  void visit(FunctionRef<void(const Record&)> visitor) const;
  // Visits the keys of a lease in ascending order. An unknown lease has none.
  void visit_keys(LeaseId id, AttachedKeys::Visitor visitor) const;
  // The lease's least key that is not less than `from`: see AttachedKeys.
  [[nodiscard]] std::optional<std::string_view> first_key(LeaseId id, std::string_view from) const;
  // An id for a grant that names none. It is unused and, as in etcd, positive.
  [[nodiscard]] LeaseId unused_id(Rng& rng) const;

  // ---- For the ExpiryTracker. Leases are numbered densely. A slot stays with its lease until the
  // lease is revoked, and is then reused.

  using Slot = AttachedKeys::Lease;
  [[nodiscard]] std::optional<Slot> slot_of(LeaseId id) const;
  [[nodiscard]] std::size_t slot_count() const { return records_.size(); }
  [[nodiscard]] bool is_used(Slot slot) const { return records_[slot].id != LeaseId{}; }
  [[nodiscard]] const Record& at(Slot slot) const { return records_[slot]; }

 private:
  struct Hash {
    using is_transparent = void;
    const std::vector<Record>* records;
    std::size_t operator()(LeaseId id) const { return std::hash<LeaseId>{}(id); }
    std::size_t operator()(Slot slot) const { return (*this)((*records)[slot].id); }
  };
  struct Equal {
    using is_transparent = void;
    const std::vector<Record>* records;
    bool operator()(Slot a, Slot b) const { return a == b; }
    bool operator()(LeaseId id, Slot b) const { return id == (*records)[b].id; }
    bool operator()(Slot a, LeaseId id) const { return id == (*records)[a].id; }
  };

  void add(const Record& record);
  void forget_orphan(std::string_view key);

  std::int64_t ttl_min_;
  std::vector<Record> records_;  // by slot; id 0 = free
  std::vector<Slot> free_;
  boost::unordered_flat_set<Slot, Hash, Equal> index_;  // by id
  AttachedKeys keys_;
  Orphans orphans_;
};

}  // namespace quorate::lease
