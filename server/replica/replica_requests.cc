// The requests that are not plain proposals: reads, leases and membership changes.
#include <utility>

#include "server/replica/apply/cluster_keys.h"
#include "server/replica/errors.h"
#include "server/replica/replica.h"

namespace quorate::replica {

void Replica::confirm_read(ReadWaiter waiter) {
  thread_checker_.check();
  if (is_stopped_) return waiter(stopped());
  reads_.add(std::move(waiter));
}

std::shared_ptr<RangeRead> Replica::make_range_read(RangeQuery query, RangeConsumer& consumer) {
  thread_checker_.check();
  ++machine_.counters().ranges;
  return std::make_shared<RangeRead>(reader_.context(flusher_.size().used_bytes), std::move(query),
                                     consumer);
}

std::shared_ptr<HistoryRead> Replica::make_history_read(RowNumber after,
                                                        HistoryConsumer& consumer) {
  thread_checker_.check();
  return std::make_shared<HistoryRead>(reader_.context(flusher_.size().used_bytes), after,
                                       consumer);
}

void Replica::read_txn(const mvcc::TxnOp& op, StateReader::TxnRead done) {
  thread_checker_.check();
  reader_.read_txn(op, std::move(done));
}

void Replica::fetch_rows(const std::vector<RowNumber>& rows, Rows::Done done) {
  thread_checker_.check();
  reader_.fetch_rows(rows, std::move(done));
}

void Replica::hash_kv(Revision at, KvHashed done) {
  thread_checker_.check();
  if (is_stopped_) return done(stopped());
  hasher_.find(at, std::move(done));
}

void Replica::when_compacted(Callback<void()> done) {
  thread_checker_.check();
  flusher_.when_compacted(std::move(done));
}

void Replica::when_written(Callback<void()> done) {
  thread_checker_.check();
  installer_.when_written(std::move(done));
}

// ---- Leases

void Replica::renew_lease(LeaseId id, LeaseRenewed done) {
  thread_checker_.check();
  if (is_stopped_) return done(stopped());
  leases_.renew(id, std::move(done));
}

void Replica::look_up_lease(LeaseId id, LeaseFound done) {
  thread_checker_.check();
  if (is_stopped_) return done(stopped());
  leases_.look_up(id, std::move(done));
}

LeaseId Replica::unused_lease_id() {
  return machine_.leases().lease_table().unused_id(rng_);
}

// ---- The cluster

void Replica::add_member(const std::vector<Url>& peer_urls, membership::MemberKind kind,
                         MembersChanged done) {
  thread_checker_.check();
  if (is_stopped_) return done(stopped());
  const RequestId call = ids_.next();
  changes_.add(call, peer_urls, kind, std::move(done));
  last_proposed_ = call;
}

void Replica::remove_member(MemberId id, MembersChanged done) {
  thread_checker_.check();
  if (is_stopped_) return done(stopped());
  const RequestId call = ids_.next();
  changes_.remove(call, id, std::move(done));
  last_proposed_ = call;
}

void Replica::update_member(MemberId id, std::vector<std::string> peer_urls, MembersChanged done) {
  thread_checker_.check();
  if (is_stopped_) return done(stopped());
  const RequestId call = ids_.next();
  changes_.update(call, id, std::move(peer_urls), std::move(done));
  last_proposed_ = call;
}

void Replica::promote_member(MemberId id, MembersChanged done) {
  thread_checker_.check();
  if (is_stopped_) return done(stopped());
  const RequestId call = ids_.next();
  changes_.promote(call, id, std::move(done));
  last_proposed_ = call;
}

void Replica::set_cluster_version(std::string_view version) {
  thread_checker_.check();
  if (!is_stopped_) publish(version_key(version), [](const Command&, const Result<Applied>&) {});
}

void Replica::move_leader(MemberId to, LeaderTransfer::Done done) {
  thread_checker_.check();
  if (is_stopped_) return done(stopped());
  transfers_.move_to(to, std::move(done));
}

}  // namespace quorate::replica
