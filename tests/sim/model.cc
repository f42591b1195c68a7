#include "tests/sim/model.h"

#include <algorithm>

#include "common/ensure.h"
#include "server/mvcc/keytree/charge.h"
#include "tests/sim/failure.h"

namespace quorate::sim {
namespace {

constexpr std::int64_t kShortestTtl = 2;  // seconds; the members have the same minimum

constexpr const char* kNoLease = "etcdserver: requested lease not found";

bool is_in(const std::string& key, const std::string& begin, const std::string& end) {
  if (end.empty()) return key == begin;
  return key >= begin && (end == std::string(1, '\0') || key < end);
}

bool adds_data(const etcdserverpb::InternalRaftRequest& request) {
  const auto is_put = [](const etcdserverpb::RequestOp& op) { return op.has_request_put(); };
  return request.has_put() || request.has_lease_grant() ||
         std::ranges::any_of(request.txn().success(), is_put) ||
         std::ranges::any_of(request.txn().failure(), is_put);
}

std::int64_t bytes_of(const Model::Row& row) {
  return mvcc::Charge::of(row.key.size() + row.value.size()).bytes();
}

}  // namespace

std::optional<etcdserverpb::InternalRaftRequest> request_in(const raft::Entry& entry) {
  if (entry.type != raft::EntryType::normal || entry.data.empty()) return {};
  etcdserverpb::InternalRaftRequest request;
  const auto data = entry.data.view();
  const bool is_one = request.ParseFromArray(data.data(), static_cast<int>(data.size())) &&
                      !request.has_v2() && request.has_header();
  if (!is_one) return {};  // a v2 request
  return request;
}

void Model::apply(const raft::Entry& entry) {
  claim(entry.index == applied_.next(), "the log has no gaps");
  applied_ = entry.index;
  if (made_by_.empty()) made_by_.resize(2);
  const auto request = request_in(entry);
  if (!request) return;
  changes_ = 0;
  Outcome outcome = run(*request);
  if (changes_ > 0) {
    ++revision_;
    made_by_.push_back(entry.index);
    totals_at_.push_back(totals_);
  }
  outcome.index = entry.index;
  outcome.revision = revision_;
  const RequestId id{request->header().id()};
  const bool is_new = outcomes_.emplace(id, std::move(outcome)).second;
  claim(is_new, "nothing happens twice");
}

Model::Outcome Model::run(const etcdserverpb::InternalRaftRequest& request) {
  Outcome outcome;
  if (!full_members_.empty() && adds_data(request)) {
    outcome.error = "etcdserver: mvcc: database space exceeded";
  } else if (request.has_alarm()) {
    set_alarm(request.alarm());
  } else if (request.has_put()) {
    put(request.put(), outcome);
  } else if (request.has_delete_range()) {
    remove(request.delete_range(), outcome);
  } else if (request.has_txn()) {
    run(request.txn(), outcome);
  } else if (request.has_compaction()) {
    compact(request.compaction().revision(), outcome);
  } else if (request.has_lease_grant()) {
    grant(request.lease_grant(), outcome);
  } else if (request.has_lease_revoke()) {
    revoke(request.lease_revoke().id(), outcome);
  }
  return outcome;
}

void Model::set_alarm(const etcdserverpb::AlarmRequest& request) {
  if (request.alarm() != etcdserverpb::NOSPACE) return;
  const MemberId member{request.memberid()};
  if (request.action() == etcdserverpb::AlarmRequest::ACTIVATE) full_members_.insert(member);
  if (request.action() == etcdserverpb::AlarmRequest::DEACTIVATE) full_members_.erase(member);
}

// ---- Keys

const Model::Row* Model::newest(const std::string& key) const {
  const auto found = keys_.find(key);
  if (found == keys_.end()) return nullptr;
  const Row& last = rows_[found->second.back()];
  return last.version > 0 ? &last : nullptr;
}

void Model::add(Row row) {
  row.main = revision_ + 1;
  row.sub = changes_++;
  if (const Row* before = newest(row.key)) totals_.live_bytes -= bytes_of(*before);
  if (row.version > 0) {
    totals_.live_bytes += bytes_of(row);
    totals_.put_bytes += bytes_of(row);
    totals_.exact_put_bytes +=
        static_cast<std::int64_t>(row.key.size() + row.value.size() + kRowChargeBytes);
    live_keys_.insert(row.key);
  } else {
    totals_.tombstone_bytes += bytes_of(row);
    totals_.last_delete = row.main;
    live_keys_.erase(row.key);
  }
  keys_[row.key].push_back(rows_.size());
  rows_.push_back(std::move(row));
}

void Model::put(const etcdserverpb::PutRequest& request, Outcome& outcome) {
  if (request.lease() != 0 && !leases_.contains(request.lease())) {
    outcome.error = kNoLease;
    return;
  }
  Row row{.key = request.key(), .value = request.value(), .lease = request.lease()};
  const Row* before = newest(row.key);
  row.create = before == nullptr ? revision_ + 1 : before->create;
  row.version = before == nullptr ? 1 : before->version + 1;
  add(std::move(row));
}

void Model::remove(const etcdserverpb::DeleteRangeRequest& request, Outcome& outcome) {
  std::vector<std::string> gone = live_keys(request.key(), request.range_end(), keys_.size());
  for (std::string& key : gone) add({.key = std::move(key)});
  outcome.deleted = static_cast<std::int64_t>(gone.size());
}

bool Model::holds(const etcdserverpb::Compare& compare) const {
  ENSURE(compare.result() == etcdserverpb::Compare::EQUAL);
  const Row* row = newest(compare.key());
  switch (compare.target()) {
    case etcdserverpb::Compare::VALUE:
      return row != nullptr && row->value == compare.value();
    case etcdserverpb::Compare::VERSION:
      return (row == nullptr ? 0 : row->version) == compare.version();
    case etcdserverpb::Compare::MOD:
      return (row == nullptr ? 0 : row->main) == compare.mod_revision();
    default:
      ENSURE(false);
      return false;
  }
}

void Model::run(const etcdserverpb::TxnRequest& request, Outcome& outcome) {
  outcome.succeeded = std::ranges::all_of(request.compare(),
                                          [this](const auto& compare) { return holds(compare); });
  for (const auto& op : outcome.succeeded ? request.success() : request.failure()) {
    if (op.has_request_put()) put(op.request_put(), outcome);
    if (op.has_request_delete_range()) remove(op.request_delete_range(), outcome);
  }
}

void Model::compact(std::int64_t at, Outcome& outcome) {
  if (at <= compacted_) {
    outcome.error = "etcdserver: mvcc: required revision has been compacted";
  } else if (at > revision_) {
    outcome.error = "etcdserver: mvcc: required revision is a future revision";
  } else {
    compacted_ = at;
  }
}

// ---- Leases

void Model::grant(const etcdserverpb::LeaseGrantRequest& request, Outcome& outcome) {
  const std::int64_t ttl = std::max(request.ttl(), kShortestTtl);
  if (!leases_.emplace(request.id(), ttl).second) {
    outcome.error = "etcdserver: lease already exists";
  }
}

void Model::revoke(std::int64_t lease, Outcome& outcome) {
  if (leases_.erase(lease) == 0) {
    outcome.error = kNoLease;
    return;
  }
  std::vector<std::string> gone;
  for (const auto& [key, rows] : keys_) {
    const Row* row = newest(key);
    if (row != nullptr && row->lease == lease) gone.push_back(key);
  }
  for (std::string& key : gone) add({.key = std::move(key)});
}

// ---- Queries

const Model::Outcome* Model::outcome(RequestId id) const {
  const auto found = outcomes_.find(id);
  return found == outcomes_.end() ? nullptr : &found->second;
}

const Model::Row* Model::row(std::int64_t main, std::int64_t sub) const {
  const auto place = [](const Row& row) { return std::pair{row.main, row.sub}; };
  const auto found = std::ranges::lower_bound(rows_, std::pair{main, sub}, {}, place);
  return found != rows_.end() && place(*found) == std::pair{main, sub} ? &*found : nullptr;
}

std::vector<const Model::Row*> Model::state_at(std::int64_t revision) const {
  std::vector<const Row*> state;
  for (const auto& [key, places] : keys_) {
    const auto after = std::ranges::upper_bound(
        places, revision, {}, [this](std::size_t place) { return rows_[place].main; });
    if (after == places.begin()) continue;
    const Row& row = rows_[*std::prev(after)];
    if (row.version > 0) state.push_back(&row);
  }
  return state;
}

std::vector<std::string> Model::live_keys(const std::string& begin, const std::string& end,
                                          std::size_t count_max) const {
  std::vector<std::string> found;
  for (auto each = live_keys_.lower_bound(begin);
       each != live_keys_.end() && is_in(*each, begin, end) && found.size() < count_max; ++each) {
    found.push_back(*each);
  }
  return found;
}

std::int64_t Model::live_bytes(std::int64_t revision) const {
  return totals_at_.at(static_cast<std::size_t>(revision)).live_bytes;
}

std::int64_t Model::put_bytes(std::int64_t revision) const {
  return totals_at_.at(static_cast<std::size_t>(revision)).put_bytes;
}

std::int64_t Model::exact_put_bytes(std::int64_t revision) const {
  return totals_at_.at(static_cast<std::size_t>(revision)).exact_put_bytes;
}

std::int64_t Model::obsolete_bytes(std::int64_t revision) const {
  const Totals& totals =
      totals_at_.at(static_cast<std::size_t>(std::max<std::int64_t>(revision, 0)));
  return totals.put_bytes + totals.tombstone_bytes - totals.live_bytes;
}

std::int64_t Model::last_delete(std::int64_t revision) const {
  return totals_at_.at(static_cast<std::size_t>(revision)).last_delete;
}

Index Model::index_of(std::int64_t revision) const {
  return made_by_[static_cast<std::size_t>(revision)];
}

}  // namespace quorate::sim
