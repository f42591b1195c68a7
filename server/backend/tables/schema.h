// The backend's file, readable with sqlite3:
//
//   revisions        every change of every key, in the order it happened
//     row              counts from 1; the key index refers to this number
//     main, sub        the revision: main as clients see it, sub within one transaction
//     key, value
//     create_revision, version, lease
//     deleted          1: the change removed the key; value, create_revision, version are 0 then
//     checksum         see row_checksum.h
//   row_sum          the sum of the checksums, and the last row at that time (row_sums.h)
//   owner            the cluster ID
//   latest           a view: the newest value of every key that exists
//   revision_times   the revisions `first` to `last` were made at the Unix time `time`; optional.
//                    A negative `first` means only that `last` existed by then.
//   revision_authors who made the 512 revisions from `first` on (revision_authors.h); optional
//   meta, members, members_removed, cluster, lease, alarm, auth, authUsers, authRoles
//                    the buckets, with the columns key and value; names and encodings as in etcd's
//                    snapshot files, except that consistent_index and term are plain numbers;
//                    `meta` also holds the manifest (manifest.h)
//   v2_nodes         the v2 store: files and directories (value is NULL) by their paths,
//                    "/1/app" for the key "/app"; expires is in nanoseconds since 1970
//   v2_events        the v2 store's last thousand events, by their index
//   v2_state         the index of the last event, and the counters of /v2/stats/store
//   v2               a view: the v2 keys as text
#pragma once

#include <cstdint>
#include <string>

#include "server/backend_port/backend_port.h"

namespace quorate::backend {

class Database;

// Formats 1 and 2 had fewer tables. A program that knows only those formats must not open this one:
// it would overlook the alarms or the v2 keys.
inline constexpr std::int64_t kFormat = 3;

// Creates the tables in an empty file. Checks that any other file is ours, and upgrades an older
// format. Throws std::runtime_error with a message that names the file.
void prepare_schema(Database& database, const std::string& path);

// True if the file is ours and has the current format.
[[nodiscard]] bool has_own_format(Database& database);

[[nodiscard]] const char* bucket_name(replica::Bucket bucket);
// The keys of `lease` and `alarm` are binary. The keys of the other buckets are text.
[[nodiscard]] bool has_byte_keys(replica::Bucket bucket);
inline constexpr replica::Bucket kBuckets[] = {
    replica::Bucket::meta,    replica::Bucket::members,    replica::Bucket::members_removed,
    replica::Bucket::cluster, replica::Bucket::lease,      replica::Bucket::alarm,
    replica::Bucket::auth,    replica::Bucket::auth_users, replica::Bucket::auth_roles};

}  // namespace quorate::backend
