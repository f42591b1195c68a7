// Finds the rows that events replaced, for watchers with prev_kv.
#pragma once

#include <functional>
#include <span>

#include "common/error.h"
#include "server/watch/event.h"
#include "server/watch/ports.h"

namespace quorate::watch {

// Thread: main.
class PreviousRows {
 public:
  // `failed` is called when a read fails. The events of that read may be passed to find() again.
  PreviousRows(History& history, std::function<void(const Error&)> failed)
      : history_{history}, failed_{std::move(failed)} {}

  // Fetches the previous rows that were not requested yet, all at once. True if all are known now;
  // rows in memory arrive inside the call.
  bool find(std::span<const EventPtr> events);

 private:
  void arrived(std::span<const EventPtr> events, const Result<std::vector<mvcc::RowPtr>>& rows);

  History& history_;
  std::function<void(const Error&)> failed_;
};

}  // namespace quorate::watch
