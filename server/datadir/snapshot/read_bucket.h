// The small tables on their way from a snapshot file into a table.
#pragma once

#include "common/boltfile/file.h"
#include "common/function_ref.h"
#include "common/result.h"
#include "server/replica/ports.h"

namespace quorate::datadir {

// Calls `take` with all pairs of one of them. Of meta only how far the keys are compacted: the rest
// is about the log of the member that has written the file.
Status read_bucket(const boltfile::File& file, replica::Bucket bucket,
                   FunctionRef<void(replica::BucketChange)> take);

}  // namespace quorate::datadir
