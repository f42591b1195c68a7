// The entries held in memory: all that are not yet compacted, durable or not.
//
//   stored start ........ start | first ....................... last
//   ^ only the terms are known ^
//
// The entries after the stored start are still on the disk, so a leader can fetch them.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "server/raft/stored_terms.h"
#include "server/raft/types.h"

namespace quorate::raft {

// The size of an entry on the wire or in memory: its data plus a fixed overhead.
inline constexpr std::size_t kEntryOverheadBytes = 32;
[[nodiscard]] std::size_t cost_bytes(const Entry& entry);
[[nodiscard]] std::size_t cost_bytes(std::span<const Entry> entries);

class EntryLog {
 public:
  EntryLog() = default;
  // Requires: entries follow start without gaps, terms never fall.
  EntryLog(Index start_index, Term start_term, std::vector<Entry> entries);

  [[nodiscard]] Index start_index() const { return start_index_; }
  [[nodiscard]] Index first_index() const { return start_index_.next(); }
  [[nodiscard]] Index last_index() const { return Index{start_index_.value() + entries_.size()}; }
  [[nodiscard]] Term last_term() const;
  [[nodiscard]] Index stored_start() const { return stored_.first().value_or(start_index_); }
  // Empty unless stored_start() <= index <= start_index(), and these two differ.
  [[nodiscard]] std::optional<StoredTerms::Run> stored_run(Index index) const {
    return stored_.find(index);
  }
  // Empty unless start_index() <= index <= last_index().
  [[nodiscard]] std::optional<Term> term_of(Index index) const;
  [[nodiscard]] bool matches(Index index, Term term) const;
  // Requires: first <= index <= last.
  [[nodiscard]] const Entry& at(Index index) const;
  [[nodiscard]] const std::deque<Entry>& entries() const { return entries_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }  // cost of all entries
  // The index to compact to, so that the remaining entries cost at most `bytes_max`. Returns
  // start_index() if the log is small enough already.
  [[nodiscard]] Index before_last_bytes(std::size_t bytes_max) const;

  // True when a log that ends at this index and term is at least as complete as this one (Raft
  // §5.4.1).
  [[nodiscard]] bool is_up_to_date(Index last_index, Term last_term) const;
  // The length of the prefix of `entries` that this log already holds. Requires: the entries are
  // consecutive.
  [[nodiscard]] std::size_t count_known(std::span<const Entry> entries) const;

  // Another log has an entry with this index and term. last_possible_match() returns the last
  // position at which both logs could agree: the highest one at or before `index` whose term is not
  // newer. The returned term is 0 if that entry is not in memory.
  struct Place {
    Index index;
    Term term;
  };
  [[nodiscard]] Place last_possible_match(Index index, Term term) const;

  // Consecutive entries from `first` to `last`, as many as fit but at least one.
  // Requires: first_index() <= first <= last <= last_index().
  [[nodiscard]] std::vector<Entry> slice(Index first, Index last, std::size_t bytes_max) const;

  // Requires: entry.index follows last_index().
  void append(Entry entry);
  // Drops this entry and all after it. Requires: first_index() <= index.
  void cut_from(Index index);
  // Drops this entry and all before it. Requires: index <= last_index(). An index that is already
  // compacted has no effect. The stored start rises to `stored_after`, or else to the start.
  void compact_to(Index index, std::optional<Index> stored_after = {});
  // Forgets all entries: the log continues after this index and term.
  void restart_after(Index index, Term term);

 private:
  void erase(std::size_t first, std::size_t last);  // by offset
  [[nodiscard]] std::size_t offset(Index index) const {
    return index.value() - start_index_.value() - 1;
  }

  Index start_index_;
  Term start_term_;
  std::deque<Entry> entries_;
  std::size_t bytes_ = 0;
  StoredTerms stored_;
};

}  // namespace quorate::raft
