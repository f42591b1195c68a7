#include "server/backend/mapped/mapped_rows.h"

#include <fcntl.h>

namespace quorate::backend {

void MissedPages::request() const {
  if (offsets.size() < 2) return;
  for (const std::size_t offset : offsets) {
    ::posix_fadvise(descriptor, static_cast<off_t>(offset), static_cast<off_t>(page_bytes),
                    POSIX_FADV_WILLNEED);
  }
}

void MappedRows::read(std::span<const RowNumber> numbers, std::span<mvcc::RowPtr> rows,
                      std::size_t bytes_max) {
  const std::unique_lock lock{mutex_, std::try_to_lock};
  if (!lock || map_ == nullptr || !map_->is_sound()) return;
  missed_ = {descriptor_, tree_.page_bytes};
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::steady_clock::now());
  const auto is_resident = [&](std::size_t offset, std::size_t bytes) {
    if (map_->is_resident(offset, bytes, now)) return true;
    missed_.offsets.push_back(offset);
    return false;
  };
  find_rows(tree_, is_resident, numbers, rows, bytes_max);
  if (map_->is_sound()) return;
  // Any of the rows that the file has may contain zeros instead of its bytes.
  for (mvcc::RowPtr& row : rows) {
    if (row && row->number() <= tree_.last) row = {};
  }
}

void MappedRows::lend(int descriptor, FileMap& map, const RowTree& tree) {
  const std::lock_guard lock{mutex_};
  descriptor_ = descriptor;
  map_ = &map;
  tree_ = tree;
}

void MappedRows::withdraw() {
  const std::lock_guard lock{mutex_};
  map_ = nullptr;
}

}  // namespace quorate::backend
