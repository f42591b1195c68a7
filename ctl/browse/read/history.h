// The changes of one key, the newest first. They come from History of proto/inspect.proto where the
// server has that call, and from Range and Watch otherwise.
#pragma once

#include <cstdint>
#include <string>

#include "common/function_ref.h"
#include "ctl/browse/read/store.h"

namespace quorate::ctl::browse {

enum class HistoryEnd : std::uint8_t {
  complete,   // the key has no older changes
  compacted,  // a compaction has removed any older changes
  more,       // older changes are beyond the limit
};

using VisitEvent = FunctionRef<void(const mvccpb::Event& event, const Origin& origin)>;

// `limit` 0 visits all changes.
Result<HistoryEnd> visit_history(Store& store, const std::string& key, std::int64_t limit,
                                 VisitEvent visit);

}  // namespace quorate::ctl::browse
