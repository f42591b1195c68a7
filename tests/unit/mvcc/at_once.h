// Runs the store's sliced operations to their end. All rows that they need must be in the cache.
#pragma once

#include <limits>
#include <vector>

#include "server/mvcc/txn/txn_run.h"

namespace quorate::mvcc {

inline Result<TxnOutcome> txn_at_once(Store& store, const TxnOp& op,
                                      std::vector<const Row*>& rows) {
  TxnRun run{store, op, std::numeric_limits<std::size_t>::max()};
  Effort effort = Effort::unlimited();
  WantedRows wanted;
  ENSURE(run.advance(effort, wanted) == Progress::done);
  store.publish(rows);
  return run.take_outcome();
}

inline DeleteOutcome remove_at_once(Store& store, const DeleteOp& op,
                                    std::vector<const Row*>& rows) {
  Removal removal{op};
  Effort effort = Effort::unlimited();
  ENSURE(removal.advance(store, effort));
  store.publish(rows);
  return removal.take_outcome();
}

}  // namespace quorate::mvcc
