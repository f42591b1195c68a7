// Finds the stored keys that the lists of `import --flatten` no longer have.
//
// A stored list is the keys at and below the consecutive indexes from 0. The file's own indexes
// count as present, because an item such as {} has no key. If hosts/0, hosts/1/port, hosts/2 and
// hosts/1001 are stored, then `hosts: [a]` makes hosts/1/port and hosts/2 stale.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "ctl/transfer/flattener.h"
#include "ctl/transfer/spool.h"
#include "ctl/v3/client/client.h"

namespace quorate::ctl::transfer {

// `entries` has the keys of the file, which begin with `prefix`. Within a list, the highest index
// comes first, so that an interrupted deletion leaves no gap that would hide items from the next
// run.
Outcome<std::vector<std::string>> find_stale_items(v3::Client& client,
                                                   std::chrono::nanoseconds timeout,
                                                   const std::string& prefix,
                                                   const ListSizes& lists, const Spool& entries);

}  // namespace quorate::ctl::transfer
