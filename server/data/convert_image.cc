#include "server/data/convert_image.h"

#include <utility>

#include "server/data/copy_rows.h"
#include "server/data/read_area.h"
#include "server/data/table_filler.h"
#include "server/keyspace/document.h"
#include "server/keyspace/tree_walk.h"
#include "server/replica/conf_state_json.h"
#include "server/store/row_loader.h"
#include "server/store/schema.h"

namespace quorate::data {
namespace {

Status copy_document(const std::string& document, TableFiller& table) {
  keyspace::Keyspace keys;
  if (const Status loaded = keyspace::load_document(document, keys); !loaded) return loaded;
  const keyspace::History& history = keys.history();
  table.begin_keyspace(keys.index(), history.begin(), keys.statistics());
  const keyspace::Node& root = keys.tree().root();
  const auto enter = [&](const keyspace::Node& node) {
    if (&node != &root) table.add(keyspace::NodeChange{keyspace::path_of(node), node});
    return keyspace::Step::down;
  };
  keyspace::walk(root, enter, [](const keyspace::Node&) {});
  for (auto index = history.begin(); index < history.next(); index = index.next()) {
    table.add(history.at(index));
  }
  return {};
}

}  // namespace

Status convert_image(const std::filesystem::path& image, const std::string& document,
                     const raft::SnapshotMeta& snapshot, const std::filesystem::path& table,
                     FunctionRef<Status()> go_on) {
  const auto file = boltfile::File::open(image);
  if (!file) return file.error();
  {
    store::RowLoader rows{table.string()};
    const auto last = copy_rows(*file, {}, rows, [&](std::uint64_t) { return go_on(); });
    if (!last) return last.error();
    rows.finish();
  }
  TableFiller filler{table, snapshot.index, snapshot.term};
  const auto add = [&](replica::AreaChange pair) { filler.add(std::move(pair)); };
  for (const replica::Area area : store::kAreas) {
    if (const Status read = read_area(*file, area, add); !read) return read;
  }
  add({replica::Area::meta, "confState", replica::to_json(snapshot.conf)});
  if (!document.empty()) {
    if (const Status copied = copy_document(document, filler); !copied) return copied;
  }
  filler.finish();
  return {};
}

}  // namespace quorate::data
