#include "server/backend/tables/row_tally.h"

#include <string>

#include "common/byte_order.h"
#include "server/backend/tables/manifest.h"
#include "server/backend_port/row_checksum.h"

namespace quorate::backend {

// A stored revision begins with its main part, in big-endian order.
Revision compacted_revision(Database& database) {
  const std::string stored = database.text(
      "SELECT max(value) FROM meta WHERE key IN ('scheduledCompactRev', 'finishedCompactRev')");
  if (stored.size() < sizeof(std::uint64_t)) return {};
  return Revision{static_cast<std::int64_t>(get_big_endian<std::uint64_t>(stored.data()))};
}

void GapCheck::add(const Database& database, const mvcc::Row::Fields& row, Revision compacted) {
  if (last_revision_ > compacted && row.number > last_row_ && row.number.prev() != last_row_) {
    throw corruption_in(
        database, "rows are missing after revision " + std::to_string(last_revision_.value()));
  }
  last_row_ = row.number;
  last_revision_ = row.revision.main;
}

SqliteError wrong_row_sum(const Database& database) {
  return corruption_in(
      database, "rows are missing or outdated: their checksum does not match the stored one");
}

std::int32_t head_checksum(const mvcc::Row::Fields& fields, std::string_view key) {
  return mvcc::row_checksum(fields, key, {});
}

std::int32_t head_checksum(const Statement& row) {
  mvcc::Row::Fields fields;
  fields.revision = {Revision{row.column(0)}, row.column(1)};
  fields.create_revision = Revision{row.column(3)};
  fields.version = row.column(4);
  fields.lease = LeaseId{row.column(5)};
  fields.kind = row.column(6) != 0 ? mvcc::RowKind::tombstone : mvcc::RowKind::put;
  return head_checksum(fields, row.bytes(2));
}

namespace {

RowSum sum_of_heads(Database& database) {
  RowSum sum;
  Statement all{database, (std::string{"SELECT "} + kHeadColumns + " FROM revisions").c_str()};
  while (all.step()) sum.add(head_checksum(all));
  return sum;
}

}  // namespace

std::optional<RowSum> trusted_heads(Database& database) {
  const std::optional<RowSum> stored = read_manifest(database).value_or(Manifest{}).heads;
  if (stored) return stored;
  const bool is_empty = database.number("SELECT max(row) FROM revisions") == 0;
  return is_empty || is_accepted(database) ? std::optional{sum_of_heads(database)} : std::nullopt;
}

void verify_heads(Database& database, const std::string& finding) {
  const std::optional<RowSum> expected = read_manifest(database).value_or(Manifest{}).heads;
  if (!expected || *expected == sum_of_heads(database)) return;
  throw corruption_in(database, finding + ", and not only in its value");
}

RowTally::RowTally(Database& database)
    : database_{database},
      expected_{trusted_row_sum(database)},
      is_trusted_{expected_.has_value()},
      compacted_{compacted_revision(database)} {
  if (!is_trusted_) expected_ = stored_row_sum(database);
  if (!trusted_heads(database)) gaps_.emplace();
}

void RowTally::add(const mvcc::Row::Fields& row, std::optional<std::int64_t> checksum) {
  if (gaps_) gaps_->add(database_, row, compacted_);
  if (!expected_) return;
  checksum ? sum_.add(*checksum) : expected_.reset();
}

void RowTally::finish() const {
  if (is_trusted_ && differs_from_stored_sum()) throw wrong_row_sum(database_);
}

bool RowTally::differs_from_stored_sum() const {
  return expected_ && *expected_ != sum_;
}

}  // namespace quorate::backend
