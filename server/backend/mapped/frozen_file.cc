#include "server/backend/mapped/frozen_file.h"

namespace quorate::backend {
namespace {

// The header's byte that says how much of each page an extension of SQLite has reserved.
constexpr std::size_t kReservedBytesAt = 20;

bool uses_whole_pages(int descriptor) {
  char reserved = 0;
  return read_all_at(descriptor, kReservedBytesAt, {&reserved, 1}) == 1 && reserved == 0;
}

}  // namespace

void FrozenFile::freeze() {
  thaw();
  try {
    if (const auto tree = begin_reading(); tree && map_) {
      return rows_.lend(file_.descriptor(), *map_, *tree);
    }
  } catch (const SqliteError&) {
    // The next checkpoint tries again.
  }
  reading_.reset();
}

std::optional<RowTree> FrozenFile::begin_reading() {
  Database& reader = reader_ ? *reader_ : reader_.emplace(writer_.path(), Database::Access::read);
  reading_.emplace(reader);
  RowTree tree;
  tree.root = static_cast<std::uint32_t>(
      reader.number("SELECT rootpage FROM sqlite_schema WHERE name = 'revisions'"));
  tree.first = RowNumber{reader.number("SELECT min(row) FROM revisions")};
  tree.last = RowNumber{reader.number("SELECT max(row) FROM revisions")};
  tree.page_bytes = static_cast<std::size_t>(reader.number("PRAGMA page_size"));
  const auto pages = static_cast<std::size_t>(reader.number("PRAGMA page_count"));
  // Another process may have committed between the checkpoint and this transaction. Otherwise this
  // second checkpoint has nothing to do.
  if (!writer_.checkpoint() || !uses_whole_pages(file_.descriptor())) return std::nullopt;
  if (tree.first < RowNumber{}) return std::nullopt;
  const std::size_t bytes = pages * tree.page_bytes;
  // A new map begins without page tables, so leave space for growth.
  if (!map_ || !map_->is_sound() || map_->bytes().size() < bytes) {
    map_.emplace(file_.descriptor(), 2 * bytes);
  }
  if (!map_->is_sound()) return std::nullopt;
  tree.file = map_->bytes().substr(0, bytes);
  return tree;
}

void FrozenFile::thaw() {
  rows_.withdraw();
  reading_.reset();
}

void FrozenFile::close() {
  thaw();
  reader_.reset();
}

}  // namespace quorate::backend
