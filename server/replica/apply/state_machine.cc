#include "server/replica/apply/state_machine.h"

#include <utility>

#include "server/replica/apply/conf_state_json.h"
#include "server/replica/apply/plain_passwords.h"
#include "server/replica/apply/translate.h"

namespace quorate::replica {

using etcdserverpb::CompactionRequest;
using etcdserverpb::DeleteRangeRequest;

static_assert(std::variant_size_v<Request> <= ApplyTimes::kKindsMax);

StateMachine::StateMachine(Options options, auth::TokenProvider& tokens, const Clock& clock,
                           Log log)
    : options_{std::move(options)},
      clock_{clock},
      log_{std::move(log)},
      leases_{1, lease::ExpiryOptions{.checkpoint_interval = options_.lease_checkpoint_interval,
                                      .ttl_min = options_.lease_ttl_min}},
      access_{tokens, options_.hash_password, leases_.lease_table()},
      store_{options_.cache_bytes_max, leases_.attachments()} {}

void StateMachine::begin(Work& work) {
  const Request& request = work.command.request;
  const Status permitted = access_.permits(work.command.header.who, request);
  work.allowed = permitted ? check_alarms(request) : permitted;
  if (!*work.allowed) return;
  if (const auto* txn = std::get_if<TxnPtr>(&request)) {
    work.txn = to_op(**txn);
    // Only the member whose client waits needs the ranges.
    const bool is_awaited = work.waiting == Work::Waiting::client;
    work.run.emplace<mvcc::TxnRun>(store_, work.txn, is_awaited ? options_.txn_rows_max : 0);
  } else if (const auto* removal = std::get_if<DeleteRangeRequest>(&request)) {
    work.run.emplace<mvcc::Removal>(to_op(*removal));
  } else if (const auto* revoke = std::get_if<etcdserverpb::LeaseRevokeRequest>(&request)) {
    work.run.emplace<Revocation>(LeaseId{revoke->id()});
  }
}

mvcc::Progress StateMachine::prepare(Work& work, mvcc::Effort& effort) {
  using mvcc::Progress;
  if (!work.allowed) begin(work);
  if (!work.allowed.value()) return Progress::done;
  if (const auto* put = std::get_if<PutView>(&work.command.request)) {
    return store_.has_row_for(to_op(*put), work.wanted) ? Progress::done : Progress::needs_rows;
  }
  if (auto* txn = std::get_if<mvcc::TxnRun>(&work.run)) return txn->advance(effort, work.wanted);
  bool is_done = true;
  if (auto* removal = std::get_if<mvcc::Removal>(&work.run)) {
    is_done = removal->advance(store_, effort);
  } else if (auto* revocation = std::get_if<Revocation>(&work.run)) {
    is_done = revocation->advance(leases_.lease_table(), store_, effort);
  }
  return is_done ? Progress::done : Progress::paused;
}

Result<Applied> StateMachine::apply(Work& work) {
  const Command& command = work.command;
  const Status& allowed = work.allowed.value();
  if (allowed && options_.marks_entries) mark(work);
  const auto run_it = [&](const auto& request) { return run(work, request); };
  const auto hashed = with_missing_hash(command.request, cluster_version_, options_.hash_password);
  Result<Applied> result = allowed ? std::visit(run_it, hashed ? *hashed : command.request)
                                   : Result<Applied>{allowed.error()};
  counters_.applies.count(command.request.index(), result.has_value());
  return result;
}

Applied StateMachine::applied(Outcome outcome) const {
  return {store_.revision(), std::move(outcome)};
}

void StateMachine::mark(const Work& work) {
  // Consecutive changes of users and roles share one mark, because no revision lies between them.
  const auto changes_access = []<class Change>(const Change&) { return ChangesAccess<Change>; };
  if (!std::visit(changes_access, work.command.request)) save_access();
  const EntryMark next{work.index, store_.revision(), v2_store_.index(), batch_.changes.size(),
                       v2_store_.changed_nodes()};
  auto& marks = batch_.marks;
  if (!marks.empty() && marks.back().changes == next.changes && marks.back().nodes == next.nodes) {
    marks.back() = next;
  } else {
    marks.push_back(next);
  }
}

void StateMachine::change_bucket(Bucket bucket, std::string key, std::optional<std::string> value) {
  batch_.changes.push_back({bucket, std::move(key), std::move(value)});
}

bool StateMachine::has_changes() const {
  return !batch_.is_empty() || has_access_changes_ || v2_store_.has_changes() ||
         times_.has_changes() || authors_.has_changes();
}

BackendBatch StateMachine::take_batch() {
  save_access();
  BackendBatch taken = std::exchange(batch_, {});
  taken.v2_store = v2_store_.take_changes();
  taken.times = times_.take_changes();
  taken.authors = authors_.take_changes();
  taken.revision = store_.revision();
  batch_.after = batch_.applied = taken.applied;
  batch_.term = taken.term;
  return taken;
}

// ---- Keys

Result<Applied> StateMachine::run(Work& work, const PutView& request) {
  auto outcome = store_.put(to_op(request), batch_.rows, &work.wanted);
  if (!outcome) return outcome.error();
  ++counters_.puts;
  counters_.put_bytes += request.key.size() + request.value.size();
  return applied(*outcome);
}

Result<Applied> StateMachine::run(Work& work, const DeleteRangeRequest& /*request*/) {
  auto outcome = std::get<mvcc::Removal>(work.run).take_outcome();
  store_.publish(batch_.rows);
  counters_.deletes += static_cast<std::uint64_t>(outcome.deleted);
  return applied(std::move(outcome));
}

Result<Applied> StateMachine::run(Work& work, const TxnPtr& /*request*/) {
  auto outcome = std::get<mvcc::TxnRun>(work.run).take_outcome();
  if (!outcome) return outcome.error();
  const std::size_t before = batch_.rows.size();
  store_.publish(batch_.rows);
  ++counters_.txns;
  count_rows(before);
  return applied(std::move(*outcome));
}

void StateMachine::count_rows(std::size_t from) {
  for (std::size_t i = from; i < batch_.rows.size(); ++i) {
    const mvcc::Row& row = *batch_.rows[i];
    if (row.is_tombstone()) {
      ++counters_.deletes;
    } else {
      ++counters_.puts;
      counters_.put_bytes += row.key().size() + row.value().size();
    }
  }
}

Result<Applied> StateMachine::run(const Work& /*work*/, const CompactionRequest& request) {
  const Revision at{request.revision()};
  const Revision before = store_.compacted();
  if (const Status status = store_.compact(at); !status) return status.error();
  change_bucket(Bucket::meta, "scheduledCompactRev", encode_revision(at));
  options_.compacted(at, before);
  return applied();
}

}  // namespace quorate::replica
