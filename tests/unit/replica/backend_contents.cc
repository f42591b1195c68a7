#include "tests/unit/replica/backend_contents.h"

#include "common/ensure.h"
#include "server/backend_port/row_checksum.h"

namespace quorate::replica::testing {
namespace {

// A separate copy of the row, as a read from the backend would make.
mvcc::RowPtr copy_of(const mvcc::Row& row) {
  return mvcc::RowPtr::make(row.fields(), row.key(), row.value());
}

}  // namespace

void BackendContents::write(BackendBatch batch) {
  for (const mvcc::Row* row : batch.rows) {
    const bool is_new = rows.emplace(row->number(), copy_of(*row)).second;
    ENSURE(is_new);
  }
  for (auto& change : batch.changes) {
    if (change.value) {
      buckets[{change.bucket, change.key}] = *change.value;
    } else {
      buckets.erase({change.bucket, change.key});
    }
  }
  if (!batch.v2_store.is_empty()) v2_store.write(batch.v2_store);
  ENSURE(batch.applied >= applied);
  applied = batch.applied;
  term = batch.term;
}

void BackendContents::drop(const std::vector<RowNumber>& numbers) {
  for (const RowNumber number : numbers) ENSURE(rows.erase(number) == 1);
}

std::vector<mvcc::RowPtr> BackendContents::read(const std::vector<RowNumber>& numbers) const {
  std::vector<mvcc::RowPtr> found;
  for (const RowNumber number : numbers) {
    const auto row = rows.find(number);
    ENSURE(row != rows.end());
    found.push_back(copy_of(*row->second));
  }
  return found;
}

std::vector<mvcc::RowPtr> BackendContents::part_of(const HistoryPart& part) const {
  std::vector<mvcc::RowPtr> found;
  for (auto row = rows.upper_bound(part.after);
       row != rows.end() && row->first <= part.last && found.size() < part.rows_max; ++row) {
    found.push_back(copy_of(*row->second));
  }
  return found;
}

RowNumber BackendContents::first_row_of(Revision main) const {
  for (const auto& [number, row] : rows) {
    if (row->mod_revision() >= main) return number;
  }
  return last_row().next();
}

std::uint32_t BackendContents::sum(Revision at, std::span<const RowNumber> without) const {
  std::uint32_t all = 0;
  for (const auto& [number, row] : rows) {
    if (row->mod_revision() > at || std::ranges::binary_search(without, number)) continue;
    all += static_cast<std::uint32_t>(row_checksum(*row));
  }
  return all;
}

RowNumber BackendContents::last_row() const {
  return rows.empty() ? RowNumber{} : rows.rbegin()->first;
}

BackendContents BackendContents::renumbered() const {
  BackendContents copy{*this};
  copy.rows.clear();
  for (const auto& [number, row] : rows) {
    mvcc::Row::Fields fields = row->fields();
    fields.number = copy.last_row().next();
    copy.rows.emplace(fields.number, mvcc::RowPtr::make(fields, row->key(), row->value()));
  }
  return copy;
}

Restored BackendContents::state() const {
  Restored out;
  out.applied = applied;
  out.term = term;
  for (const auto& [place, value] : buckets) {
    out.buckets.push_back({place.first, place.second, value});
  }
  out.rows = [this](const Restored::TakeRow& take) {
    for (const auto& [number, row] : rows) take(*row);
  };
  out.v2_store = [this](v2store::Store& into) {
    v2_store.restore(into);
    return Status{};
  };
  return out;
}

}  // namespace quorate::replica::testing
