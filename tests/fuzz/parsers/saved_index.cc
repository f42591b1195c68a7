// The keys of the saved index. An index that loads keeps its invariants through writes and a
// compaction, and can be saved and loaded again.
#include "common/ensure.h"
#include "common/rng.h"
#include "server/mvcc/key_index.h"
#include "tests/fuzz/targets.h"

namespace quorate::fuzz {
namespace {

std::string saved_bytes(const mvcc::KeyIndex& index) {
  std::string bytes;
  ENSURE(!index.save_slice("", SIZE_MAX, bytes));
  return bytes;
}

void check_saved_index(std::string_view input) {
  auto index = mvcc::KeyIndex::load(input);
  if (!index) return;
  index->check_invariants();
  const std::string saved = saved_bytes(*index);
  ENSURE(saved_bytes(mvcc::KeyIndex::load(saved).value()) == saved);

  // The server refuses an index with more rows than its backend has.
  if (index->last_row() > RowNumber{std::int64_t{1} << 60}) return;
  const Revision last = index->last_revision();
  const auto state = index->put("key/1", last, RowNumber{index->last_row().value() + 1});
  const std::int64_t live = index->live_keys();
  mvcc::RowSet dropped;
  ENSURE(!index->compact_slice("", last, SIZE_MAX, dropped));
  index->check_invariants();
  ENSURE(index->live_keys() == live);
  ENSURE(index->find("key/1") == state);
}

}  // namespace

Target saved_index_target() {
  Target target{check_saved_index, {}};
  mvcc::KeyIndex index{{.leaf_bytes_max = 256, .inner_bytes_max = 256}};
  Rng rng{1};
  for (std::int64_t row = 1; row <= 100; ++row) {
    const std::string key =
        "key/" + std::to_string(rng.below(30)) + std::string(row == 90 ? 1100 : 0, 'x');
    if (!rng.chance(1, 3) || !index.remove(key, Revision{row}, RowNumber{row})) {
      index.put(key, Revision{row}, RowNumber{row});
    }
    if (row % 12 == 1) target.seeds.push_back(saved_bytes(index));
  }
  return target;
}

}  // namespace quorate::fuzz
