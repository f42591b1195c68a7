// Reads a bucket from a snapshot file.
#pragma once

#include "common/boltfile/file.h"
#include "common/function_ref.h"
#include "common/result.h"
#include "server/replica/base/ports.h"

namespace quorate::datadir {

// Calls the snapshot corrupt, unless `found` is a failed read, which says nothing about its
// content.
[[nodiscard]] Error snapshot_error(const Error& found);

// Calls `take` with each pair of the bucket. From `meta` it takes only the compaction revisions:
// the other keys describe the log of the member that wrote the file.
Status read_bucket(const boltfile::File& file, replica::Bucket bucket,
                   FunctionRef<void(replica::BucketChange)> take);

}  // namespace quorate::datadir
