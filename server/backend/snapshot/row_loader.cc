#include "server/backend/snapshot/row_loader.h"

#include <functional>

#include <sqlite3.h>

#include "common/ensure.h"
#include "server/backend/tables/schema.h"

namespace quorate::backend {
namespace {

// The limits of one batch, and the number of batches.
constexpr std::size_t kLoadBytes = 512 << 10;
constexpr std::size_t kLoadRows = 4096;
constexpr std::size_t kLoadBatches = 4;

}  // namespace

RowLoader::RowLoader(const std::string& path, PageChecksums* checksums)
    : file_{path, checksums},
      database_{path, file_},
      ring_{"load-rows", kLoadBatches, std::bind_front(&RowLoader::insert, this)} {
  database_.execute("PRAGMA journal_mode = OFF");
  database_.execute("PRAGMA synchronous = NORMAL");  // BulkFile flushes only on a sync
  database_.execute("PRAGMA locking_mode = EXCLUSIVE");
  database_.execute("PRAGMA cache_size = -512");
  database_.execute("PRAGMA secure_delete = FAST");  // as in BackendWriter
  prepare_schema(database_, path);
  transaction_.emplace(database_, Transaction::Kind::write);
  rows_.emplace(database_);
}

void RowLoader::add(const mvcc::Row::Fields& fields, std::string_view key, std::string_view value) {
  ENSURE(transaction_.has_value());
  const std::size_t bytes = key.size() + value.size();
  if (bytes > kLoadBytes) {  // insert directly: a copy would only waste memory
    drain();
    const mvcc::StoredRow row{fields, key, value};
    return rows_->insert({&row, 1});
  }
  const Batch& last = ring_.filling();
  if (last.bytes.size() + bytes > kLoadBytes || last.rows.size() == kLoadRows) ring_.hand_over();
  Batch& batch = ring_.filling();
  if (batch.rows.empty()) batch.bytes.reserve(kLoadBytes);
  batch.rows.push_back({fields, batch.keep(key), batch.keep(value)});
}

void RowLoader::drop(std::span<const RowNumber> rows) {
  drain();
  rows_->drop(rows);
}

void RowLoader::sync() {
  drain();
  const int code = file_.sync();
  if (code == SQLITE_OK) return;
  throw SqliteError{database_.path() + ": " + sqlite3_errstr(code),
                    code == SQLITE_FULL ? SqliteError::Cause::full : SqliteError::Cause::other};
}

void RowLoader::finish() {
  finish([](Database& database) { return begin_manifest(database); });
}

void RowLoader::finish(FunctionRef<Manifest(Database&)> fill) {
  ENSURE(transaction_.has_value());
  drain();
  Manifest manifest = fill(database_);
  rows_->commit(*transaction_, manifest);
  transaction_.reset();
}

// Afterwards the caller's thread may use the connection.
void RowLoader::drain() {
  ring_.hand_over();
  ring_.drain();
}

void RowLoader::insert(Batch& batch) {
  rows_->insert(batch.rows);
  batch.rows.clear();
  batch.bytes.clear();
}

std::string_view RowLoader::Batch::keep(std::string_view text) {
  const std::size_t at = bytes.size();
  ENSURE(at + text.size() <= bytes.capacity());
  bytes.insert(bytes.end(), text.begin(), text.end());
  return {bytes.data() + at, text.size()};
}

}  // namespace quorate::backend
