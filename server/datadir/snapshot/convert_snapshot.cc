#include "server/datadir/snapshot/convert_snapshot.h"

#include <utility>

#include "server/backend/snapshot/row_loader.h"
#include "server/backend/tables/schema.h"
#include "server/datadir/snapshot/backend_filler.h"
#include "server/datadir/snapshot/copy_rows.h"
#include "server/datadir/snapshot/read_bucket.h"
#include "server/replica/apply/conf_state_json.h"
#include "server/v2store/document/document.h"

namespace quorate::datadir {
namespace {

Status copy_document(const std::string& document, BackendFiller& backend) {
  v2store::Store keys;
  if (const Status loaded = v2store::load_document(document, keys); !loaded) return loaded;
  backend.add(keys);
  return {};
}

}  // namespace

Status convert_snapshot(const std::filesystem::path& etcd_file, const std::string& document,
                        const raft::SnapshotMeta& snapshot, const std::filesystem::path& backend,
                        FunctionRef<Status()> go_on) {
  const auto file = boltfile::File::open(etcd_file);
  if (!file) return file.error();
  {
    backend::RowLoader rows{backend.string()};
    const auto last = copy_rows(*file, rows, [&](std::uint64_t) { return go_on(); });
    if (!last) return last.error();
    rows.finish();
  }
  BackendFiller filler{backend, snapshot.index, snapshot.term};
  const auto add = [&](replica::BucketChange pair) { filler.add(std::move(pair)); };
  for (const replica::Bucket bucket : backend::kBuckets) {
    if (const Status read = read_bucket(*file, bucket, add); !read) return read;
  }
  add({replica::Bucket::meta, "confState", replica::to_json(snapshot.conf)});
  if (!document.empty()) {
    if (const Status copied = copy_document(document, filler); !copied) return copied;
  }
  filler.finish();
  return {};
}

}  // namespace quorate::datadir
