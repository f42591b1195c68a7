// A second implementation of the state machine, which applies the committed entries to plain maps.
// The clients' responses and the members' data are compared with this model.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "proto/raft_internal.pb.h"
#include "server/raft/types.h"

namespace quorate::sim {

// The v3 request in the entry; nothing for other entries.
[[nodiscard]] std::optional<etcdserverpb::InternalRaftRequest> request_in(const raft::Entry& entry);

class Model {
 public:
  // One row of the history: a put or a delete of one key.
  struct Row {
    std::string key{};
    std::string value{};
    std::int64_t main = 0;
    std::int64_t sub = 0;
    std::int64_t create = 0;
    std::int64_t version = 0;  // 0: a delete
    std::int64_t lease = 0;
  };
  // The result of a request.
  struct Outcome {
    Index index;
    std::int64_t revision = 0;  // of the store after it
    std::string error;          // empty: it was carried out
    std::int64_t deleted = 0;
    bool succeeded = false;  // a transaction's compares held
  };

  // The next committed entry.
  void apply(const raft::Entry& entry);

  [[nodiscard]] Index applied() const { return applied_; }
  [[nodiscard]] std::int64_t revision() const { return revision_; }
  [[nodiscard]] std::int64_t compacted() const { return compacted_; }
  [[nodiscard]] const std::vector<Row>& rows() const { return rows_; }  // [0] is row 1
  // Null: no committed entry has this id.
  [[nodiscard]] const Outcome* outcome(RequestId id) const;
  // Null: there was no such change.
  [[nodiscard]] const Row* row(std::int64_t main, std::int64_t sub) const;
  // The result of a read of all keys at this revision, in key order.
  [[nodiscard]] std::vector<const Row*> state_at(std::int64_t revision) const;
  // The first entry after which the store had this revision.
  [[nodiscard]] Index index_of(std::int64_t revision) const;
  [[nodiscard]] const std::map<std::int64_t, std::int64_t>& leases() const { return leases_; }
  // The first keys that exist in this range.
  [[nodiscard]] std::vector<std::string> live_keys(const std::string& begin, const std::string& end,
                                                   std::size_t count_max) const;

  // ---- Space. A row counts with its charge.
  [[nodiscard]] std::int64_t live_bytes(std::int64_t revision) const;
  [[nodiscard]] std::int64_t put_bytes(std::int64_t revision) const;  // of all puts up to it
  // The same without the rounding of large charges.
  [[nodiscard]] std::int64_t exact_put_bytes(std::int64_t revision) const;
  // What compactions up to this revision free.
  [[nodiscard]] std::int64_t obsolete_bytes(std::int64_t revision) const;
  // The newest revision up to this one that has deleted a key. 0: there is none.
  [[nodiscard]] std::int64_t last_delete(std::int64_t revision) const;
  // The members that have raised NOSPACE.
  [[nodiscard]] const std::set<MemberId>& full_members() const { return full_members_; }

 private:
  struct Totals {
    std::int64_t live_bytes = 0;
    std::int64_t put_bytes = 0;
    std::int64_t exact_put_bytes = 0;
    std::int64_t tombstone_bytes = 0;
    std::int64_t last_delete = 0;
  };

  Outcome run(const etcdserverpb::InternalRaftRequest& request);
  void put(const etcdserverpb::PutRequest& request, Outcome& outcome);
  void remove(const etcdserverpb::DeleteRangeRequest& request, Outcome& outcome);
  void run(const etcdserverpb::TxnRequest& request, Outcome& outcome);
  void compact(std::int64_t at, Outcome& outcome);
  void grant(const etcdserverpb::LeaseGrantRequest& request, Outcome& outcome);
  void revoke(std::int64_t lease, Outcome& outcome);
  void set_alarm(const etcdserverpb::AlarmRequest& request);
  [[nodiscard]] bool holds(const etcdserverpb::Compare& compare) const;
  void add(Row row);  // to the revision that is being made
  [[nodiscard]] const Row* newest(const std::string& key) const;  // null: it does not exist

  Index applied_;
  std::int64_t revision_ = 1;
  std::int64_t compacted_ = -1;
  std::int64_t changes_ = 0;  // made by the entry that is being applied
  std::vector<Row> rows_;
  std::map<std::string, std::vector<std::size_t>> keys_;  // where in rows_
  std::map<std::int64_t, std::int64_t> leases_;           // id -> TTL
  std::vector<Index> made_by_;                            // [n]: the entry that made revision n
  std::unordered_map<RequestId, Outcome> outcomes_;
  std::set<std::string> live_keys_;
  Totals totals_;
  std::vector<Totals> totals_at_ = std::vector<Totals>(2);  // by revision
  std::set<MemberId> full_members_;
};

}  // namespace quorate::sim
