#include "server/datadir/snapshot/read_bucket.h"

#include <string>

#include "common/boltfile/cursor.h"
#include "server/backend/tables/schema.h"

namespace quorate::datadir {

Error snapshot_error(const Error& found) {
  if (found.code == Code::unavailable) return found;
  return {Code::data_loss, "the snapshot is corrupt: " + found.message};
}

Status read_bucket(const boltfile::File& file, replica::Bucket bucket_id,
                   FunctionRef<void(replica::BucketChange)> take) {
  const auto bucket = file.bucket(backend::bucket_name(bucket_id));
  if (!bucket) return snapshot_error(bucket.error());
  if (!*bucket) return {};  // the file's version did not have this bucket
  auto cursor = (*bucket)->cursor();
  for (;;) {
    const auto pair = cursor.next();
    if (!pair) return snapshot_error(pair.error());
    if (!*pair) return {};
    const std::string_view key = (*pair)->key;
    const bool is_of_keys = key == "scheduledCompactRev" || key == "finishedCompactRev";
    if (bucket_id == replica::Bucket::meta && !is_of_keys) continue;
    take({bucket_id, std::string{key}, std::string{(*pair)->value}});
  }
}

}  // namespace quorate::datadir
