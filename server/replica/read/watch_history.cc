#include "server/replica/read/watch_history.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace quorate::replica {
namespace {

// The most rows examined for one slice, however few match: about 10 ms of a reader thread.
constexpr std::size_t kRowsSeenMax = 20'000;

// The bytes with which all keys of the query begin.
std::string common_prefix(const watch::HistoryQuery& query) {
  if (!query.end) return {};
  return {query.begin.begin(), std::ranges::mismatch(query.begin, *query.end).in1};
}

// True if `key` begins with `prefix`, or would do so with one other byte.
bool almost_starts_with(std::string_view key, std::string_view prefix) {
  if (key.size() < prefix.size()) return false;
  const auto after =
      static_cast<std::size_t>(std::ranges::mismatch(prefix, key).in1 - prefix.begin()) + 1;
  return after >= prefix.size() || key.substr(after).starts_with(prefix.substr(after));
}

// Collects one slice. It finds the first row by revision, then reads in order until the slice is
// full and its last revision is complete.
class Search : public HistoryConsumer, public std::enable_shared_from_this<Search> {
 public:
  Search(const ReadContext& context, watch::HistoryQuery query, watch::History::Slice done)
      : context_{context},
        query_{std::move(query)},
        done_{std::move(done)},
        prefix_{common_prefix(query_)} {}

  void start() {
    if (const auto first = find_in_memory()) return read(*first);
    context_.backend.locate(query_.from, [self = shared_from_this()](Result<RowNumber> first) {
      if (!first) return self->on_failed(first.error());
      // The search has trusted the revision of the row before, so that row is checked too.
      self->read(std::max(RowNumber{first->value() - 1}, RowNumber{1}));
    });
  }

 private:
  // Finds the first row of the revision by binary search; rows in memory have consecutive numbers.
  // Returns nothing if that row may be older than the rows in memory.
  [[nodiscard]] std::optional<RowNumber> find_in_memory() const {
    const auto& cache = context_.store.cache();
    const RowNumber first = cache.first();
    if (first == RowNumber{}) return {};
    if ((*cache.find(first))->mod_revision() >= query_.from && first > RowNumber{1}) return {};
    std::int64_t low = first.value();
    std::int64_t high = context_.store.last_row().value() + 1;
    while (low < high) {
      const std::int64_t middle = low + (high - low) / 2;
      const bool is_before = (*cache.find(RowNumber{middle}))->mod_revision() < query_.from;
      is_before ? low = middle + 1 : high = middle;
    }
    return RowNumber{low};
  }

  // The read's pending callback owns the read, and the read owns this search.
  void read(RowNumber first) {
    last_row_ = context_.store.last_row();
    newest_ = context_.store.revision();
    const std::shared_ptr<HistoryRead> history{
        new HistoryRead{context_, RowNumber{first.value() - 1}, *this},
        [self = shared_from_this()](const HistoryRead* ended) { delete ended; }};
    history->start();
  }

  Wants on_rows(std::span<const mvcc::RowPtr> rows) override {
    for (const auto& row : rows) {
      if (const Status sound = check(*row); !sound) {
        on_failed(sound.error());
        return Wants::nothing;
      }
      const Revision main = row->mod_revision();
      if (main < query_.from) continue;
      if (ends_slice(main)) return finish(std::min(main, query_.to.next()));
      last_ = main;
      ++seen_;
      if (!is_wanted(row->key())) continue;
      bytes_ += row->footprint();
      slice_.rows.push_back(row);
    }
    return Wants::more;
  }
  void on_end() override {
    if (next_row_ && *next_row_ <= last_row_) {
      return on_failed(context_.rows.report_corruption(*next_row_));
    }
    if (!next_row_ && newest_ >= first_whole_revision()) {
      return on_failed(context_.rows.report_corruption(last_row_));
    }
    finish(query_.to.next());
  }
  void on_failed(const Error& error) override { done_(error); }

  // Only a compaction leaves gaps between the numbers of the rows.
  [[nodiscard]] Status check(const mvcc::Row& row) {
    if (next_row_ && *next_row_ != row.number()) return context_.rows.report_corruption(*next_row_);
    const bool is_first = !next_row_;
    const bool is_compacted = row.mod_revision() <= context_.store.compacted();
    if (is_first && row.revision() > mvcc::RevisionPair{first_whole_revision(), 0}) {
      return context_.rows.report_corruption(row.number().prev());
    }
    next_row_ = is_compacted ? std::nullopt : std::optional{row.number().next()};
    return is_first || may_hide_events(row) ? context_.rows.check_scanned(row) : Status{};
  }

  // The first wanted revision of which no compaction has dropped a row. Revision 1 has no rows.
  [[nodiscard]] Revision first_whole_revision() const {
    return std::max({query_.from, context_.store.compacted().next(), Revision{2}});
  }

  // A lookup in the index for every row would double the time of a search. So a row of another key
  // is checked only if a corrupt byte may have moved it out of the range, or changed its revision.
  [[nodiscard]] bool may_hide_events(const mvcc::Row& row) const {
    const Revision main = row.mod_revision();
    if (ends_slice(main) || (main != last_ && main != last_.next())) return true;
    return almost_starts_with(row.key(), prefix_);
  }

  [[nodiscard]] bool ends_slice(Revision main) const {
    return main > query_.to || (is_full() && main != last_);
  }
  [[nodiscard]] bool is_full() const {
    return slice_.rows.size() >= query_.limit.rows_max || bytes_ >= query_.limit.bytes_max ||
           seen_ >= kRowsSeenMax;
  }
  [[nodiscard]] bool is_wanted(std::string_view key) const {
    return key >= query_.begin && (!query_.end || key < *query_.end);
  }

  Wants finish(Revision end) {
    slice_.end = end;
    done_(std::move(slice_));
    return Wants::nothing;
  }

  ReadContext context_;
  watch::HistoryQuery query_;
  watch::History::Slice done_;
  std::string prefix_;  // of all wanted keys
  watch::HistorySlice slice_;
  RowNumber last_row_;                 // that the read delivers
  Revision newest_;                    // of that row
  std::optional<RowNumber> next_row_;  // nothing: a gap may follow
  Revision last_;
  std::size_t seen_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace

std::optional<RowNumber> WatchHistory::previous(std::string_view key, Revision mod) const {
  const Revision before{mod.value() - 1};
  if (before <= Revision{} || before < dropped_) return {};
  const auto found = context_.store.index().find_at(key, before);
  return found ? std::optional{found->row} : std::nullopt;
}

void WatchHistory::fetch(std::vector<RowNumber> rows, History::Rows done) {
  context_.rows.fetch(
      rows, {},
      [pin = context_.pins.take(), done = std::move(done)](
          Result<std::vector<mvcc::RowPtr>> fetched) mutable { done(std::move(fetched)); });
}

void WatchHistory::read(watch::HistoryQuery query, Slice done) {
  std::make_shared<Search>(context_, std::move(query), std::move(done))->start();
}

}  // namespace quorate::replica
