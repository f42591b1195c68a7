// A whole state that comes from outside: from the table's file at a start, later from a leader.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "common/id.h"
#include "common/result.h"
#include "server/mvcc/row.h"
#include "server/replica/ports.h"
#include "server/v2/store/store.h"

namespace quorate::replica {

struct PreparedRows;

// The content of a table's file at one moment. All of it is in the file already.
struct Restored {
  Index applied;                      // it holds the log up to here
  Term term;                          // of that entry
  std::vector<BucketChange> buckets;  // every pair of the small tables; values are always set
  BackendSize size;
  // Gives all rows without their values, those of each key in order. Called once; null: none.
  using TakeRow = std::function<void(const mvcc::Row&)>;
  std::function<void(const TakeRow&)> rows;
  // Instead of the rows, if prepare() was called. adopt() takes it. shared_ptr: a state can be
  // copied.
  std::shared_ptr<PreparedRows> prepared;
  // Replaces the keyspace of version 2. An error says that what was stored is damaged. Null: there
  // is none.
  std::function<Status(v2store::Store&)> v2_store;
};

}  // namespace quorate::replica
