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

void FrozenFile::freeze(Checkpoint checkpoint) {
  thaw();
  try {
    RowTree tree;
    const std::size_t bytes = begin_reading(tree);
    // Another process may have committed between the checkpoint and this transaction. Otherwise
    // this second checkpoint has nothing to do.
    if (checkpoint == Checkpoint::syncing || writer_.checkpoint()) return lend(tree, bytes);
  } catch (const SqliteError&) {
    // The next checkpoint tries again.
  }
  reading_.reset();
}

std::size_t FrozenFile::begin_reading(RowTree& tree) {
  Database& reader = reader_ ? *reader_ : reader_.emplace(writer_.path(), Database::Access::read);
  reading_.emplace(reader);
  tree.root = static_cast<std::uint32_t>(
      reader.number("SELECT rootpage FROM sqlite_schema WHERE name = 'revisions'"));
  tree.first = RowNumber{reader.number("SELECT min(row) FROM revisions")};
  tree.last = RowNumber{reader.number("SELECT max(row) FROM revisions")};
  tree.page_bytes = static_cast<std::size_t>(reader.number("PRAGMA page_size"));
  return static_cast<std::size_t>(reader.number("PRAGMA page_count")) * tree.page_bytes;
}

// The file stays frozen without a map too, so other processes can make no checkpoint then either.
void FrozenFile::lend(RowTree tree, std::size_t bytes) {
  const bool is_readable = uses_whole_pages(file_.descriptor()) && tree.first >= RowNumber{};
  if (!is_readable || is_address_space_limited()) return map_.reset();
  // A new map begins without page tables, so leave space for growth.
  if (!map_ || !map_->is_valid() || map_->bytes().size() < bytes) {
    map_.emplace(file_.descriptor(), 2 * bytes);
    map_->expect_random_reads();
  }
  if (!map_->is_valid()) return map_.reset();
  tree.file = map_->bytes().substr(0, bytes);
  rows_.lend(file_.descriptor(), *map_, tree);
}

void FrozenFile::thaw() {
  rows_.withdraw();
  reading_.reset();
}

}  // namespace quorate::backend
