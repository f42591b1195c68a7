// Compares a row that a member or a client holds with the model's row.
#pragma once

#include "server/mvcc/row.h"
#include "tests/sim/failure.h"
#include "tests/sim/model.h"

namespace quorate::sim {

inline void claim_same(const mvcc::Row& row, const Model::Row& truth, const char* words) {
  const bool is_same = row.key() == truth.key && row.value() == truth.value &&
                       row.revision() == mvcc::RevisionPair{Revision{truth.main}, truth.sub} &&
                       row.create_revision().value() == truth.create &&
                       row.version() == truth.version && row.lease().value() == truth.lease &&
                       row.is_tombstone() == (truth.version == 0);
  claim(is_same, words);
}

}  // namespace quorate::sim
