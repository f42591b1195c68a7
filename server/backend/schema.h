// The table's file, readable with sqlite3:
//
//   revisions        every change of every key, in the order it happened
//     row              counts from 1; what the key index refers to
//     main, sub        the revision: main as clients see it, sub within one transaction
//     key, value
//     create_revision, version, lease
//     deleted          1: the change removed the key; value, create_revision, version are 0 then
//   latest           a view: the newest value of every key that exists
//   meta, members, members_removed, cluster, lease, alarm, auth, authUsers, authRoles
//                    key and value each; names and forms as in etcd's snapshot files, but
//                    consistent_index and term are plain numbers
//   v2_nodes         the keyspace of version 2: files and directories (value is NULL) by their
//                    paths, "/1/app" for the key "/app"; expires is in nanoseconds since 1970
//   v2_events        its last thousand events, by their index
//   v2_state         the index of the last event, and what /v2/stats/store counts
//   v2               a view: the keys of version 2 as text
#pragma once

#include <cstdint>
#include <string>

#include "server/replica/ports.h"

namespace quorate::backend {

class Database;

// Formats 1 and 2 had fewer tables. A program that knows only those must not open a file whose
// alarms, or whose keys of version 2, it would overlook.
inline constexpr std::int64_t kFormat = 3;

// Creates the tables in an empty file; checks that they are ours in any other. Throws
// std::runtime_error with a sentence that names the file.
void prepare_schema(Database& database, const std::string& path);

// True if nothing has to be added to it.
[[nodiscard]] bool has_own_format(Database& database);

[[nodiscard]] const char* bucket_name(replica::Bucket bucket);
// Ids and messages are bytes; all other keys can be read.
[[nodiscard]] bool has_byte_keys(replica::Bucket bucket);
inline constexpr replica::Bucket kBuckets[] = {
    replica::Bucket::meta,    replica::Bucket::members,    replica::Bucket::members_removed,
    replica::Bucket::cluster, replica::Bucket::lease,      replica::Bucket::alarm,
    replica::Bucket::auth,    replica::Bucket::auth_users, replica::Bucket::auth_roles};

}  // namespace quorate::backend
