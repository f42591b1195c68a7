#include "server/mvcc/store.h"

#include <algorithm>
#include <limits>
#include <mutex>
#include <string>

#include "common/ensure.h"
#include "server/mvcc/evaluator.h"

namespace quorate::mvcc {

Error compacted_error() {
  return {Code::out_of_range, "etcdserver: mvcc: required revision has been compacted"};
}
Error future_revision_error() {
  return {Code::out_of_range, "etcdserver: mvcc: required revision is a future revision"};
}
Error key_not_found_error() {
  return {Code::invalid_argument, "etcdserver: key not found"};
}
Error lease_not_found_error() {
  return {Code::not_found, "etcdserver: requested lease not found"};
}

// Carries out the operations of one revision. Nothing here can fail, because Evaluator has checked
// them.
class Store::Writer {
 public:
  Writer(Store& store, std::vector<const Row*>& rows)
      : changing_{store.change_lock_}, store_{store}, rows_{rows}, main_{store.revision_.next()} {}

  // The revision a read inside the transaction sees, and that responses carry.
  [[nodiscard]] Revision revision() const { return sub_ == 0 ? store_.revision_ : main_; }
  // Advances the store's revision, unless nothing has changed.
  void finish() { store_.revision_ = revision(); }

  PutOutcome put(const PutOp& op) {
    PutOutcome outcome;
    std::string_view value = op.value;
    LeaseId lease = op.lease;
    RowPtr kept;  // owns what `value` may point to: adding a row can move the cache
    if (op.keeps_value || op.keeps_lease || op.wants_previous) {
      if (const auto before = store_.index_.find(op.key)) {
        if (op.wants_previous) outcome.previous = before->row;
        if (op.keeps_value || op.keeps_lease) kept = store_.hold(before->row);
      }
    }
    // The key may be missing: it existed when the transaction was checked, but an open-ended delete
    // in the same transaction has removed it since.
    if (op.keeps_value) value = kept ? kept->value() : std::string_view{};
    if (op.keeps_lease) {
      // An edited backend or a snapshot can have a key whose lease is gone.
      lease = kept && store_.leases_.exists(kept->lease()) ? kept->lease() : LeaseId{};
    }
    add_put(op.key, value, lease);
    outcome.revision = main_;
    return outcome;
  }

  DeleteOutcome remove(const DeleteOp& op) {
    DeleteOutcome outcome;
    std::vector<std::string> keys;
    store_.index_.visit(op.range, kNewest, [&](const Found& found) {
      keys.emplace_back(found.key);
      if (op.wants_previous) outcome.previous.push_back(found.row);
      return KeyIndex::Visit::go_on;
    });
    for (const std::string& key : keys) add_tombstone(key);
    outcome.deleted = static_cast<std::int64_t>(keys.size());
    outcome.revision = revision();
    return outcome;
  }

  void remove(const std::vector<std::string>& keys) {
    for (const std::string& key : keys) {
      if (store_.index_.find(key)) add_tombstone(key);
    }
  }

  RangeOutcome range(const RangeOp& op) {
    RangeOutcome outcome;
    outcome.revision = revision();
    const Revision at = op.at.value() <= 0 ? revision() : op.at;
    RangeScan scan{op, at, revision()};
    scan.advance(store_.index_, std::numeric_limits<std::size_t>::max(), outcome.rows);
    outcome.count = scan.count();
    return outcome;
  }

  TxnOutcome txn(const TxnOp& op, const TxnPath& path) {
    std::size_t at = 0;
    return txn(op, path, at);
  }

 private:
  static constexpr Revision kNewest{};

  TxnOutcome txn(const TxnOp& op, const TxnPath& path, std::size_t& at) {
    TxnOutcome outcome;
    outcome.succeeded = path[at++];
    const auto& ops = outcome.succeeded ? op.success : op.failure;
    outcome.responses.reserve(ops.size());
    for (const Op& each : ops) outcome.responses.push_back(run(each, path, at));
    outcome.revision = revision();
    return outcome;
  }

  OpOutcome run(const Op& op, const TxnPath& path, std::size_t& at) {
    if (const auto* range_op = std::get_if<RangeOp>(&op)) return range(*range_op);
    if (const auto* put_op = std::get_if<PutOp>(&op)) return put(*put_op);
    if (const auto* delete_op = std::get_if<DeleteOp>(&op)) return remove(*delete_op);
    return std::make_unique<TxnOutcome>(txn(*std::get<std::unique_ptr<TxnOp>>(op), path, at));
  }

  void add_put(std::string_view key, std::string_view value, LeaseId lease) {
    const RowNumber number = store_.last_row_.next();
    const KeyState state = store_.index_.put(key, main_, number);
    Row::Fields fields;
    fields.number = number;
    fields.revision = {main_, sub_++};
    fields.create_revision = state.create_revision;
    fields.version = state.version;
    fields.lease = lease;
    add(RowPtr::make(fields, key, value));
    if (lease == LeaseId{}) {
      store_.leases_.detach(key);
    } else {
      store_.leases_.attach(lease, key);
    }
  }

  void add_tombstone(std::string_view key) {
    const RowNumber number = store_.last_row_.next();
    ENSURE(store_.index_.remove(key, main_, number));
    Row::Fields fields;
    fields.number = number;
    fields.revision = {main_, sub_++};
    fields.kind = RowKind::tombstone;
    add(RowPtr::make(fields, key, {}));
    store_.leases_.detach(key);
  }

  void add(RowPtr row) {
    store_.last_row_ = row->number();
    rows_.push_back(row.get());
    store_.cache_.add_newest(std::move(row));
  }

  std::lock_guard<ChangeLock> changing_;
  Store& store_;
  std::vector<const Row*>& rows_;
  Revision main_;
  std::int64_t sub_ = 0;
};

Store::Store(std::size_t cache_bytes_max, LeaseLookup& leases)
    : cache_{cache_bytes_max}, leases_{leases} {}

void Store::clear() {
  const std::lock_guard changing{change_lock_};
  is_restoring_ = true;
  index_ = KeyIndex{};
  cache_.clear();
  revision_ = Revision{1};
  compacted_ = Revision{-1};
  last_row_ = RowNumber{};
}

void Store::restore(const Row& row) {
  const std::lock_guard changing{change_lock_};
  index_.restore(row);
  last_row_ = std::max(last_row_, row.number());
  revision_ = std::max(revision_, row.mod_revision());
}

void Store::restore(KeyIndex index) {
  const std::lock_guard changing{change_lock_};
  index_ = std::move(index);
  last_row_ = index_.last_row();
  revision_ = std::max(revision_, index_.last_revision());
}

void Store::restored(Revision newest, Revision compacted) {
  const std::lock_guard changing{change_lock_};
  is_restoring_ = false;
  revision_ = std::max(revision_, newest);
  compacted_ = compacted;
}

Result<Revision> Store::read_revision(Revision asked) const {
  if (asked > revision_) return future_revision_error();
  const Revision at = asked.value() <= 0 ? revision_ : asked;
  if (at < compacted_) return compacted_error();
  return at;
}

RowPtr Store::hold(RowNumber number) const {
  if (const RowPtr* cached = cache_.find(number)) return *cached;
  if (lent_ == nullptr) return {};
  const auto lent = lent_->find(number);
  return lent == lent_->end() ? RowPtr{} : lent->second;
}

RowPtr Store::row_without_value(const Found& found) const {
  if (found.version == 0) return {};
  Row::Fields fields;
  fields.number = found.row;
  fields.revision.main = found.mod_revision;
  fields.create_revision = found.create_revision;
  fields.version = found.version;
  fields.lease = leases_.lease_of(found.key);  // only a put changes a key's lease
  return RowPtr::make(fields, found.key, {});
}

Evaluator Store::evaluator() const {
  return {index_, leases_, revision_, compacted_, [this](RowNumber number) {
            const RowPtr row = hold(number);
            ENSURE(row);
            return row;
          }};
}

Result<PutOutcome> Store::put(const PutOp& op, std::vector<const Row*>& rows) {
  // Check the lease before the key, as etcd before 3.7 does. A transaction checks the key first.
  if (op.lease != LeaseId{} && !leases_.exists(op.lease)) return lease_not_found_error();
  if (const Status status = evaluator().check(op); !status) return status.error();
  Writer writer{*this, rows};
  PutOutcome outcome = writer.put(op);
  writer.finish();
  return outcome;
}

DeleteOutcome Store::remove(const DeleteOp& op, std::vector<const Row*>& rows) {
  Writer writer{*this, rows};
  DeleteOutcome outcome = writer.remove(op);
  writer.finish();
  return outcome;
}

void Store::remove_keys(const std::vector<std::string>& keys, std::vector<const Row*>& rows) {
  Writer writer{*this, rows};
  writer.remove(keys);
  writer.finish();
}

Result<TxnOutcome> Store::txn(const TxnOp& op, std::vector<const Row*>& rows) {
  const Evaluator evaluate = evaluator();
  const TxnPath path = evaluate.path(op);
  if (const Status status = evaluate.check(op, path); !status) return status.error();
  Writer writer{*this, rows};
  TxnOutcome outcome = writer.txn(op, path);
  writer.finish();
  return outcome;
}

Status Store::compact(Revision at) {
  if (at <= compacted_) return compacted_error();
  if (at > revision_) return future_revision_error();
  const std::lock_guard changing{change_lock_};
  compacted_ = at;
  return {};
}

std::optional<std::string> Store::compact_slice(std::string_view from, Revision at,
                                                std::size_t work_max, RowSet& dropped) {
  const std::lock_guard changing{change_lock_};
  return index_.compact_slice(from, at, work_max, dropped);
}

void Store::flushed(RowNumber number) {
  const std::lock_guard changing{change_lock_};
  cache_.flushed(number);
}

void Store::was_read(const RowPtr& row) {
  if (!RowCache::is_shared(*row)) return;
  const std::lock_guard changing{change_lock_};
  cache_.was_read(row);
}

std::vector<RowNumber> Store::needed_rows(const PutOp& op) const {
  Needed needed;
  collect_needed(op, needed);
  return take(std::move(needed));
}

std::vector<RowNumber> Store::needed_rows(const TxnOp& op) const {
  Needed needed;
  collect_needed(op, needed);
  return take(std::move(needed));
}

// Return all rows or none: the cache may evict the others while the missing rows are fetched.
std::vector<RowNumber> Store::take(Needed needed) {
  if (!needed.is_missing) return {};
  auto& rows = needed.rows;
  std::sort(rows.begin(), rows.end());
  rows.erase(std::unique(rows.begin(), rows.end()), rows.end());
  return std::move(rows);
}

void Store::add_needed(RowNumber row, Needed& out) const {
  if (lent_ != nullptr && lent_->contains(row)) return;
  out.rows.push_back(row);
  if (cache_.find(row) == nullptr) out.is_missing = true;
}

void Store::collect_needed(const PutOp& op, Needed& out) const {
  if (!op.keeps_value && !op.keeps_lease) return;
  if (const auto state = index_.find(op.key)) add_needed(state->row, out);
}

// Covers both branches and all nested ones, because the choice may depend on the missing rows.
void Store::collect_needed(const TxnOp& op, Needed& out) const {
  for (const Compare& compare : op.compares) {
    if (compare.target != CompareTarget::value && compare.target != CompareTarget::lease) continue;
    index_.visit(compare.range, {}, [&](const Found& found) {
      add_needed(found.row, out);
      return KeyIndex::Visit::go_on;
    });
  }
  collect_needed(op.success, out);
  collect_needed(op.failure, out);
}

void Store::collect_needed(const std::vector<Op>& ops, Needed& out) const {
  for (const Op& op : ops) {
    if (const auto* put_op = std::get_if<PutOp>(&op)) collect_needed(*put_op, out);
    if (const auto* txn_op = std::get_if<std::unique_ptr<TxnOp>>(&op))
      collect_needed(**txn_op, out);
  }
}

}  // namespace quorate::mvcc
