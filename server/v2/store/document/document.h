// The whole keyspace as one JSON document, the form in which etcd's members hand it to each other
// inside Raft snapshots:
//
//   {"Root":NODE,"WatcherHub":{"EventHistory":{"Queue":{"Events":[EVENT,..],..},..}},
//    "CurrentIndex":14,"Stats":{..},"CurrentVersion":2}
//   NODE = {"Path":"/1/a","CreatedIndex":8,"ModifiedIndex":8,"ExpireTime":"..","Value":"1",
//           "Children":null}, or for a directory "Children":{"NAME":NODE,..}
//
// It is written and read piece by piece: a large tree takes no memory besides its own.
//
// JSON cannot hold every byte, and etcd's members lose those that are not UTF-8. Ours also write
// such names and values in base64, in fields that etcd passes over.
#pragma once

#include <iosfwd>
#include <string_view>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/v2/store/store.h"

namespace quorate::v2store {

// Some ten kilobytes at a time, or a large value.
void save_document(const Store& store, FunctionRef<void(std::string_view chunk)> write);

// Replaces everything in `keyspace` and tells those who watch what they have missed. After an error
// the keyspace holds a part of the document. A store must write all nodes anew: take_changes() does
// not return them.
Status load_document(std::istream& in, Store& store);
Status load_document(std::string_view document, Store& store);

}  // namespace quorate::v2store
