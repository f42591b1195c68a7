// Compares two revisions of a server without fetching the values of the keys that nobody wrote.
//
// A key is the same at both revisions if it has the same mod_revision. So the search lists only
// names and revisions. Quorate can also tell from its index that a whole range is the same: none of
// its keys is newer than the old revision, and their number is the same. There the search halves
// the ranges that differ, and lists only small ones. etcd would load all values of such a range
// into memory at once, so it gets no such question.
#pragma once

#include "ctl/browse/read/comparison.h"
#include "ctl/browse/read/store.h"

namespace quorate::ctl::browse {

// As compare(), for the keys of `scope`. Returns false if neither side has a key. Reads all values
// if many keys differ, or if a view is not of `server`, which may be null.
Result<bool> compare_scope(View& before, View& after, const Scope& scope, Store* server,
                           ProgressLine& progress, FunctionRef<Status(const Difference&)> visit);

}  // namespace quorate::ctl::browse
