#include "server/datadir/snapshot/copy_rows.h"

#include <string>

#include "common/boltfile/cursor.h"
#include "server/datadir/snapshot/read_bucket.h"

namespace quorate::datadir {
namespace {

constexpr std::uint64_t kBytesPerReport = 8 << 20;

}  // namespace

Status read_rows(const boltfile::File& file, std::optional<Revision> until,
                 FunctionRef<void(const mvcc::StoredRow&)> take,
                 FunctionRef<Status(std::uint64_t bytes)> progress) {
  const auto bucket = file.bucket("key");
  if (!bucket) return snapshot_error(bucket.error());
  if (!*bucket) return Error{Code::data_loss, "the file is a database, but not an etcd database"};
  Revision last;
  std::uint64_t bytes = 0;
  std::uint64_t bytes_reported = 0;
  auto cursor = (*bucket)->cursor();
  for (;;) {
    const auto pair = cursor.next();
    if (!pair) return snapshot_error(pair.error());
    if (!*pair) return {};
    const auto row = mvcc::parse_stored((*pair)->key, (*pair)->value);
    if (!row) {
      return snapshot_error({Code::data_loss, "it has no intact key change after revision " +
                                                  std::to_string(last.value())});
    }
    if (until && row->fields.revision.main > *until) return {};
    last = row->fields.revision.main;
    take(*row);
    bytes += (*pair)->key.size() + (*pair)->value.size();
    if (bytes - bytes_reported < kBytesPerReport) continue;
    if (const Status go_on = progress(bytes_reported = bytes); !go_on) return go_on.error();
  }
}

void append_row(const mvcc::StoredRow& row, mvcc::Row::Fields& last, backend::RowLoader& rows) {
  const RowNumber number = last.number.next();
  last = row.fields;
  last.number = number;
  rows.add(last, row.key, row.value);
}

Result<mvcc::Row::Fields> copy_rows(const boltfile::File& file, backend::RowLoader& rows,
                                    FunctionRef<Status(std::uint64_t bytes)> progress) {
  mvcc::Row::Fields last;
  const auto append = [&](const mvcc::StoredRow& row) { append_row(row, last, rows); };
  if (const Status read = read_rows(file, {}, append, progress); !read) return read.error();
  return last;
}

}  // namespace quorate::datadir
