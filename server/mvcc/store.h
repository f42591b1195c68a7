// The store's state and its one writer: the key index, the rows in memory, the revision counters.
// Applying is synchronous and deterministic: the same operations give the same rows on every
// member.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/result.h"
#include "common/sys/change_lock.h"
#include "server/mvcc/held_rows.h"
#include "server/mvcc/key_index.h"
#include "server/mvcc/lease_lookup.h"
#include "server/mvcc/operation.h"
#include "server/mvcc/outcome.h"
#include "server/mvcc/range_scan.h"
#include "server/mvcc/row_cache.h"

namespace quorate::mvcc {

// The errors of this folder; etcd's texts.
[[nodiscard]] Error compacted_error();
[[nodiscard]] Error future_revision_error();
[[nodiscard]] Error key_not_found_error();
[[nodiscard]] Error lease_not_found_error();

class Evaluator;

// Thread: main. Other threads may read the revisions, the index and the cache under change_lock().
class Store {
 public:
  // `cache_bytes_max`: see RowCache. `leases` must outlive the store.
  Store(std::size_t cache_bytes_max, LeaseLookup& leases);

  // ---- Restoring from the backend: call clear(), then restore() for all rows (those of each key
  // in order), then restored().
  void clear();
  void restore(const Row& row);
  void restore(KeyIndex index);  // all at once
  // `newest` is at least the last row's revision, `compacted` -1 when never compacted.
  void restored(Revision newest, Revision compacted);

  // ---- Reading

  [[nodiscard]] Revision revision() const { return revision_; }    // 1 when empty
  [[nodiscard]] Revision compacted() const { return compacted_; }  // -1: never
  [[nodiscard]] RowNumber last_row() const { return last_row_; }   // 0 when there was none ever
  // The revision at which a range reads, or an error if it is compacted or in the future.
  [[nodiscard]] Result<Revision> read_revision(Revision asked) const;
  [[nodiscard]] RangeScan scan(const RangeOp& op, Revision at) const { return {op, at, revision_}; }
  // A row without its value, built from the index. Null unless `found` is the key's newest change.
  [[nodiscard]] RowPtr row_without_value(const Found& found) const;
  [[nodiscard]] const KeyIndex& index() const { return index_; }
  [[nodiscard]] const RowCache& cache() const { return cache_; }
  [[nodiscard]] bool is_restoring() const { return is_restoring_; }
  // Each change takes this lock. The caller may hold it around many changes.
  [[nodiscard]] ChangeLock& change_lock() const { return change_lock_; }
  [[nodiscard]] std::size_t unflushed_bytes() const { return cache_.unflushed_bytes(); }

  // ---- Writing, and transactions that only read. Rows made are appended to `rows`; on an error
  // nothing has changed. Requires: needed_rows(op) is empty.

  [[nodiscard]] Result<PutOutcome> put(const PutOp& op, std::vector<const Row*>& rows);
  [[nodiscard]] DeleteOutcome remove(const DeleteOp& op, std::vector<const Row*>& rows);
  [[nodiscard]] Result<TxnOutcome> txn(const TxnOp& op, std::vector<const Row*>& rows);
  // Deletes those of the keys that exist, in this order, in one revision: used when a lease is
  // revoked.
  void remove_keys(const std::vector<std::string>& keys, std::vector<const Row*>& rows);
  // Makes revisions before `at` unreadable. The index keeps them until compact_slice()
  // has visited it.
  [[nodiscard]] Status compact(Revision at);
  // These do what the methods of the same names in KeyIndex and RowCache describe.
  std::optional<std::string> compact_slice(std::string_view from, Revision at, std::size_t work_max,
                                           RowSet& dropped);
  void flushed(RowNumber number);
  void was_read(const RowPtr& row);

  // The rows that the operation must read (values and leases that it compares or keeps), without
  // duplicates. Empty if all of them are in the cache or on loan. Otherwise the caller fetches
  // them, and lends them to the store with a Loan until the operation is done.
  [[nodiscard]] std::vector<RowNumber> needed_rows(const PutOp& op) const;
  [[nodiscard]] std::vector<RowNumber> needed_rows(const TxnOp& op) const;

  // While a Loan exists, the store treats `rows` as in memory. The store and the rows must outlive
  // the Loan.
  class Loan {
   public:
    Loan(Store& store, const HeldRows& rows)
        : store_{store}, before_{std::exchange(store.lent_, &rows)} {}
    ~Loan() { store_.lent_ = before_; }
    Loan(const Loan&) = delete;
    Loan& operator=(const Loan&) = delete;

   private:
    Store& store_;
    const HeldRows* before_;
  };

 private:
  class Writer;
  struct Needed {
    std::vector<RowNumber> rows;  // except those on loan
    bool is_missing = false;      // at least one is not in the cache
  };

  [[nodiscard]] RowPtr hold(RowNumber number) const;  // null: not in memory
  [[nodiscard]] Evaluator evaluator() const;
  void add_needed(RowNumber row, Needed& out) const;
  void collect_needed(const PutOp& op, Needed& out) const;
  void collect_needed(const TxnOp& op, Needed& out) const;
  void collect_needed(const std::vector<Op>& ops, Needed& out) const;
  [[nodiscard]] static std::vector<RowNumber> take(Needed needed);

  KeyIndex index_;
  RowCache cache_;
  LeaseLookup& leases_;
  const HeldRows* lent_ = nullptr;  // see Loan
  Revision revision_{1};
  Revision compacted_{-1};
  RowNumber last_row_;
  bool is_restoring_ = false;  // from clear() until restored()
  mutable ChangeLock change_lock_;
};

}  // namespace quorate::mvcc
