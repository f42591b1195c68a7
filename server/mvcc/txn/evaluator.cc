#include "server/mvcc/txn/evaluator.h"

#include <compare>
#include <utility>

namespace quorate::mvcc {
namespace {

bool satisfies(std::strong_ordering order, CompareResult result) {
  switch (result) {
    case CompareResult::equal:
      return order == 0;
    case CompareResult::not_equal:
      return order != 0;
    case CompareResult::greater:
      return order > 0;
    case CompareResult::less:
      return order < 0;
    case CompareResult::unknown:
      break;
  }
  return true;  // as etcd does
}

// The fields of a key that a compare may ask for. A missing key has zeros.
struct ComparedKey {
  std::int64_t version = 0;
  Revision create{};
  Revision mod{};
  LeaseId lease{};
  std::string_view value{};
};

bool holds_for(const Compare& compare, const ComparedKey& key) {
  switch (compare.target) {
    case CompareTarget::value:
      return satisfies(key.value <=> compare.value, compare.result);
    case CompareTarget::lease:
      return satisfies(key.lease.value() <=> compare.number, compare.result);
    case CompareTarget::version:
      return satisfies(key.version <=> compare.number, compare.result);
    case CompareTarget::create:
      return satisfies(key.create.value() <=> compare.number, compare.result);
    case CompareTarget::mod:
      return satisfies(key.mod.value() <=> compare.number, compare.result);
    case CompareTarget::unknown:
      break;
  }
  return satisfies(std::strong_ordering::equal, compare.result);
}

// The index knows the version and the create revision only of a key's newest change.
bool needs_row(CompareTarget target, const Found& found) {
  if (target == CompareTarget::value || target == CompareTarget::lease) return true;
  return found.version == 0 &&
         (target == CompareTarget::version || target == CompareTarget::create);
}

}  // namespace

Evaluator::Evaluator(const Store& store, const TxnOp& op)
    : store_{store}, op_{op}, at_{store.revision()}, compacted_{store.compacted()} {
  undecided_.push_back(&op);
}

// ---- Comparing

Progress Evaluator::advance(Effort& effort, WantedRows& wanted) {
  while (!undecided_.empty()) {
    const TxnOp& txn = *undecided_.back();
    if (const Progress progress = decide(txn, effort, wanted); progress != Progress::done) {
      return progress;
    }
    undecided_.pop_back();
    path_.push_back(holds_);
    const std::vector<Op>& ops = holds_ ? txn.success : txn.failure;
    for (auto op = ops.rbegin(); op != ops.rend(); ++op) {
      const auto* nested = std::get_if<std::unique_ptr<TxnOp>>(&*op);
      if (nested != nullptr) undecided_.push_back(nested->get());
    }
    compared_ = 0;
    holds_ = true;
    cursor_.reset();
    has_key_ = false;
  }
  return Progress::done;
}

// One fetch may serve several compares, because their order does not matter.
Progress Evaluator::decide(const TxnOp& txn, Effort& effort, WantedRows& wanted) {
  if (wanted.has_arrived()) {
    for (const Compare* compare : waiting_) judge(*compare, *wanted.take(), effort);
    waiting_.clear();
  }
  while (holds_ && compared_ < txn.compares.size() && !wanted.is_full()) {
    if (effort.is_spent()) return Progress::paused;
    if (walk(txn.compares[compared_], effort, wanted)) ++compared_;
  }
  return waiting_.empty() ? Progress::done : Progress::needs_rows;
}

// True at the end of the compare's range.
bool Evaluator::walk(const Compare& compare, Effort& effort, WantedRows& wanted) {
  const auto visit = [&](const Found& found) {
    has_key_ = true;
    look_at(compare, found, effort, wanted);
    return holds_ && !wanted.is_full() ? KeyIndex::Visit::go_on : KeyIndex::Visit::stop;
  };
  if (compare.range.shape() == KeyRange::Shape::single) {
    effort.spend(Effort::kSearch);
    if (const auto found = store_.index().find_at(compare.range.begin_key(), at_)) visit(*found);
  } else {
    if (!cursor_) cursor_.emplace(compare.range, at_);
    if (!cursor_->advance(store_.index(), effort, visit)) return false;
    cursor_.reset();
  }
  // Every compare of a missing key's value fails, even with the empty value.
  if (!std::exchange(has_key_, false)) {
    holds_ = compare.target != CompareTarget::value && holds_for(compare, {});
  }
  return true;
}

void Evaluator::look_at(const Compare& compare, const Found& found, Effort& effort,
                        WantedRows& wanted) {
  if (!needs_row(compare.target, found)) {
    holds_ = holds_for(compare, {found.version, found.create_revision, found.mod_revision});
  } else if (const RowPtr* const cached = store_.cache().find(found.row)) {
    judge(compare, **cached, effort);
  } else {
    effort.spend(Effort::kRow);
    wanted.add(found.row);
    waiting_.push_back(&compare);
  }
}

void Evaluator::judge(const Compare& compare, const Row& row, Effort& effort) {
  effort.spend(2, row.footprint());
  holds_ = holds_ && holds_for(compare, {row.version(), row.create_revision(), row.mod_revision(),
                                         row.lease(), row.value()});
}

// ---- Checking

Status Evaluator::check() const {
  std::size_t at = 0;
  if (Status puts = check_ops(op_, at, Checked::puts); !puts) return puts;
  at = 0;
  return check_ops(op_, at, Checked::ranges);
}

Status Evaluator::check_ops(const TxnOp& op, std::size_t& at, Checked what) const {
  for (const Op& each : path_[at++] ? op.success : op.failure) {
    Status status;
    if (const auto* txn = std::get_if<std::unique_ptr<TxnOp>>(&each)) {
      status = check_ops(**txn, at, what);
    } else if (const auto* put = std::get_if<PutOp>(&each);
               put != nullptr && what == Checked::puts) {
      status = check_put(*put);
    } else if (const auto* range = std::get_if<RangeOp>(&each);
               range != nullptr && what == Checked::ranges) {
      status = check_range(*range);
    }
    if (!status) return status;
  }
  return {};
}

Status Evaluator::check_put(const PutOp& op) const {
  const bool keeps = op.keeps_value || op.keeps_lease;
  if (keeps && !store_.index().find(op.key)) return etcd_error::kKeyNotFound();
  if (op.lease != LeaseId{} && !store_.leases().exists(op.lease))
    return etcd_error::kLeaseNotFound();
  return {};
}

// Stricter than a range outside a transaction, as in etcd: a negative revision does not mean the
// newest one here. It is compared with the compacted revision, which is -1 before the first
// compaction.
Status Evaluator::check_range(const RangeOp& op) const {
  if (op.at == Revision{}) return {};
  if (op.at > at_) return etcd_error::kFutureRevision();
  if (op.at < compacted_) return etcd_error::kCompacted();
  return {};
}

}  // namespace quorate::mvcc
