// Reads the store's history for watchers that have fallen behind.
#pragma once

#include <algorithm>
#include <functional>

#include "server/replica/read/history_read.h"
#include "server/watch/ports.h"

namespace quorate::replica {

// Thread: main.
class WatchHistory final : public watch::History {
 public:
  // The arguments must outlive this object.
  WatchHistory(const ReadContext& context, std::function<Term()> term)
      : context_{context}, term_{std::move(term)} {}

  // Call before a compaction drops its first row, and when the state was restored.
  void set_dropped(Revision at) { dropped_ = std::max(dropped_, at); }

  [[nodiscard]] Revision compacted() const override { return context_.store.compacted(); }
  [[nodiscard]] Revision dropped() const override { return dropped_; }
  [[nodiscard]] Term term() const override { return term_(); }
  [[nodiscard]] std::optional<RowNumber> previous(std::string_view key,
                                                  Revision mod) const override;
  void fetch(std::vector<RowNumber> rows, History::Rows done) override;
  void read(watch::HistoryQuery query, Slice done) override;

 private:
  ReadContext context_;
  std::function<Term()> term_;
  Revision dropped_{-1};
};

}  // namespace quorate::replica
