// etcd's HashKV of a snapshot file: equal for all members and files with the same history, whatever
// each has compacted.
#pragma once

#include "common/boltfile/file.h"
#include "common/result.h"
#include "ctl/v3/output/printer.h"

namespace quorate::ctl::offline {

using v3::KeysHash;

// Hashes the history up to `revision`; 0 = all of it. The errors are the same as a server's:
// "mvcc: required revision has been compacted", "mvcc: required revision is a future revision".
Result<KeysHash> hash_keys(const boltfile::File& file, std::int64_t revision);

}  // namespace quorate::ctl::offline
