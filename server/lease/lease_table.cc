#include "server/lease/lease_table.h"

#include <algorithm>
#include <limits>

#include "common/ensure.h"
#include "common/etcd_error.h"
#include "server/mvcc/store.h"

namespace quorate::lease {

std::int64_t shortest_ttl(std::chrono::milliseconds election_timeout,
                          std::chrono::milliseconds heartbeat) {
  ENSURE(heartbeat.count() > 0);
  const auto election_ticks = election_timeout / heartbeat;
  return std::chrono::ceil<std::chrono::seconds>(election_ticks * 3 / 2 * heartbeat).count();
}

LeaseTable::LeaseTable(std::int64_t ttl_min)
    : ttl_min_{ttl_min}, index_{0, Hash{&records_}, Equal{&records_}} {
  ENSURE(ttl_min > 0);
  ENSURE(ttl_min <= kTtlMax);
}

Result<Record> LeaseTable::grant(LeaseId id, std::int64_t ttl) {
  if (id == LeaseId{}) return etcd_error::kLeaseNotFound();
  if (ttl > kTtlMax) return etcd_error::kTtlTooLarge();
  if (exists(id)) return etcd_error::kLeaseExists();
  const Record record{id, std::max(ttl, ttl_min_), 0};
  add(record);
  return record;
}

Status LeaseTable::revoke(LeaseId id) {
  const auto slot = slot_of(id);
  if (!slot) return etcd_error::kLeaseNotFound();
  keys_.detach_all(*slot);
  index_.erase(*slot);
  records_[*slot] = Record{};
  free_.push_back(*slot);
  return {};
}

std::optional<Record> LeaseTable::checkpoint(LeaseId id, std::int64_t remaining) {
  const auto slot = slot_of(id);
  if (!slot) return {};
  Record& record = records_[*slot];
  record.remaining = std::clamp<std::int64_t>(remaining, 0, record.ttl);
  return record;
}

void LeaseTable::attach(LeaseId id, std::string_view key) {
  const auto slot = slot_of(id);
  ENSURE(slot.has_value());
  keys_.attach(*slot, key);
  forget_orphan(key);
}

void LeaseTable::detach(std::string_view key) {
  keys_.detach(key);
  forget_orphan(key);
}

void LeaseTable::forget_orphan(std::string_view key) {
  if (const auto found = orphans_.find(key); found != orphans_.end()) orphans_.erase(found);
}

void LeaseTable::clear() {
  orphans_.clear();
  keys_.clear();
  index_.clear();
  records_.clear();
  free_.clear();
}

void LeaseTable::restore(const Record& record) {
  ENSURE(record.id != LeaseId{});
  ENSURE(record.ttl <= kTtlMax);
  ENSURE(!exists(record.id));
  const std::int64_t ttl = std::max(record.ttl, ttl_min_);
  add({record.id, ttl, std::clamp<std::int64_t>(record.remaining, 0, ttl)});
}

void LeaseTable::restore_key(LeaseId id, std::string_view key) {
  if (id == LeaseId{}) return detach(key);
  if (exists(id)) return attach(id, key);
  keys_.detach(key);
  orphans_.insert_or_assign(std::string{key}, id);
}

std::optional<Record> LeaseTable::find(LeaseId id) const {
  const auto slot = slot_of(id);
  if (!slot) return {};
  return records_[*slot];
}

void LeaseTable::visit(FunctionRef<void(const Record&)> visitor) const {
  for (const Record& record : records_) {
    if (record.id != LeaseId{}) visitor(record);
  }
}

void LeaseTable::visit_keys(LeaseId id, AttachedKeys::Visitor visitor) const {
  if (const auto slot = slot_of(id)) keys_.visit(*slot, visitor);
}

std::optional<std::string_view> LeaseTable::first_key(LeaseId id, std::string_view from) const {
  const auto slot = slot_of(id);
  return slot ? keys_.first_key(*slot, from) : std::nullopt;
}

LeaseId LeaseTable::lease_of(std::string_view key) const {
  const auto slot = keys_.lease_of(key);
  return slot ? records_[*slot].id : LeaseId{};
}

LeaseId LeaseTable::unused_id(Rng& rng) const {
  for (;;) {
    const LeaseId id{rng.between(1, std::numeric_limits<std::int64_t>::max())};
    if (!exists(id)) return id;
  }
}

std::optional<LeaseTable::Slot> LeaseTable::slot_of(LeaseId id) const {
  const auto found = index_.find(id);
  if (found == index_.end()) return {};
  return *found;
}

void LeaseTable::add(const Record& record) {
  ENSURE(records_.size() < std::numeric_limits<Slot>::max());
  if (free_.empty()) {
    free_.push_back(static_cast<Slot>(records_.size()));
    records_.emplace_back();
  }
  const Slot slot = free_.back();
  free_.pop_back();
  records_[slot] = record;
  index_.insert(slot);
}

}  // namespace quorate::lease
