#include "server/raft/entry_log.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/ensure.h"

namespace quorate::raft {

std::size_t cost_bytes(const Entry& entry) {
  return entry.data.size() + kEntryOverheadBytes;
}

std::size_t cost_bytes(std::span<const Entry> entries) {
  std::size_t bytes = 0;
  for (const Entry& entry : entries) bytes += cost_bytes(entry);
  return bytes;
}

EntryLog::EntryLog(Index start_index, Term start_term, std::vector<Entry> entries)
    : start_index_{start_index}, start_term_{start_term} {
  for (Entry& entry : entries) append(std::move(entry));
}

Term EntryLog::last_term() const {
  return entries_.empty() ? start_term_ : entries_.back().term;
}

std::optional<Term> EntryLog::term_of(Index index) const {
  if (index == start_index_) return start_term_;
  if (index < start_index_ || index > last_index()) return std::nullopt;
  return entries_[offset(index)].term;
}

bool EntryLog::matches(Index index, Term term) const {
  return term_of(index) == term;
}

const Entry& EntryLog::at(Index index) const {
  ENSURE(index > start_index_);
  ENSURE(index <= last_index());
  return entries_[offset(index)];
}

Index EntryLog::before_last_bytes(std::size_t bytes_max) const {
  Index last_out = start_index_;
  for (std::size_t rest = bytes_; rest > bytes_max; last_out = last_out.next()) {
    rest -= cost_bytes(entries_[offset(last_out.next())]);
  }
  return last_out;
}

bool EntryLog::is_up_to_date(Index other_last_index, Term other_last_term) const {
  if (other_last_term != last_term()) return other_last_term > last_term();
  return other_last_index >= last_index();
}

std::size_t EntryLog::count_known(std::span<const Entry> entries) const {
  std::size_t known = 0;
  while (known < entries.size() && matches(entries[known].index, entries[known].term)) ++known;
  return known;
}

// Terms never decrease along a log, so the entries that are not newer than `term` are a prefix.
EntryLog::Place EntryLog::last_possible_match(Index index, Term term) const {
  if (index > last_index()) return {index, Term{}};
  const auto newer = std::ranges::upper_bound(entries_, term, {}, &Entry::term);
  const Index first_newer =
      start_term_ > term
          ? stored_.first_after(term).value_or(start_index_)
          : Index{first_index().value() + static_cast<std::uint64_t>(newer - entries_.begin())};
  const Index found = std::min(index, std::max(first_newer, Index{1}).prev());
  return {found, term_of(found).value_or(Term{})};
}

std::vector<Entry> EntryLog::slice(Index first, Index last, std::size_t bytes_max) const {
  ENSURE(first > start_index_);
  ENSURE(last <= last_index());
  const auto begin = entries_.begin() + static_cast<std::ptrdiff_t>(offset(first));
  const auto limit = entries_.begin() + static_cast<std::ptrdiff_t>(offset(last) + 1);
  auto end = begin;
  for (std::size_t bytes = 0; end != limit; ++end) {
    bytes += cost_bytes(*end);
    if (bytes > bytes_max && end != begin) break;
  }
  return {begin, end};
}

void EntryLog::append(Entry entry) {
  ENSURE(entry.index == last_index().next());
  ENSURE(entry.term >= last_term());
  bytes_ += cost_bytes(entry);
  entries_.push_back(std::move(entry));
}

void EntryLog::erase(std::size_t first, std::size_t last) {
  const auto begin = entries_.begin() + static_cast<std::ptrdiff_t>(first);
  const auto end = entries_.begin() + static_cast<std::ptrdiff_t>(last);
  for (auto entry = begin; entry != end; ++entry) bytes_ -= cost_bytes(*entry);
  entries_.erase(begin, end);
}

void EntryLog::cut_from(Index index) {
  ENSURE(index > start_index_);
  if (index > last_index()) return;
  erase(offset(index), entries_.size());
}

void EntryLog::compact_to(Index index, std::optional<Index> stored_after) {
  index = std::max(index, start_index_);
  if (stored_after && *stored_after < index) {
    for (Index each = std::max(start_index_, *stored_after); each <= index; each = each.next()) {
      stored_.add(each, term_of(each).value());
    }
    stored_.forget_before(*stored_after);
  } else {
    stored_.clear();
  }
  if (index == start_index_) return;
  start_term_ = at(index).term;
  erase(0, offset(index) + 1);
  start_index_ = index;
}

void EntryLog::restart_after(Index index, Term term) {
  entries_.clear();
  stored_.clear();
  bytes_ = 0;
  start_index_ = index;
  start_term_ = term;
}

}  // namespace quorate::raft
