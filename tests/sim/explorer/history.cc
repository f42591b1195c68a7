#include "tests/sim/explorer/history.h"

#include <algorithm>
#include <utility>

#include "tests/sim/explorer/hash.h"
#include "tests/sim/failure.h"

namespace quorate::sim::explorer {

std::uint64_t View::fingerprint() const {
  return Hash{}.add(id, term, leads, commit, log.start_index, log.start_term, log.entries).value();
}

void History::check(const View& view) {
  if (view.leads) check_leader(view);
  check_entries(view);
  check_commits(view);
}

void History::check_leader(const View& view) {
  leaders_.resize(std::max<std::size_t>(leaders_.size(), view.term.value() + 1));
  MemberId& leader = leaders_[view.term.value()];
  claim(leader == MemberId{} || leader == view.id, "a term has one leader");
  leader = view.id;
  for (Index index = view.log.start_index.next(); index <= committed(); index = index.next()) {
    const Commit& commit = commits_[index.value() - 1];
    claim(commit.term > view.term || view.log.term_of(index) == commit.entry_term,
          "a leader holds the entries that earlier terms have committed");
  }
}

// If index and term decide an entry and the term before it, they decide the whole log up to there.
void History::check_entries(const View& view) {
  const auto place = [](const Written& one) { return std::pair{one.entry.index, one.entry.term}; };
  Term previous_term = view.log.start_term;
  for (const raft::Entry& entry : view.log.entries) {
    const Written written{entry, std::exchange(previous_term, entry.term)};
    const auto found = std::ranges::lower_bound(written_, place(written), {}, place);
    if (found == written_.end() || place(*found) != place(written)) {
      written_.insert(found, written);
    } else {
      claim(found->entry == entry && found->previous_term == written.previous_term,
            "logs with the same index and term match up to there");
    }
  }
}

void History::check_commits(const View& view) {
  const Index first = std::max(view.log.start_index, Index{1});
  for (Index index = first; index <= view.commit; index = index.next()) {
    const Term entry_term = view.log.term_of(index).value();
    if (index == committed().next()) commits_.push_back({entry_term, view.term});
    claim(index <= committed() && commits_[index.value() - 1].entry_term == entry_term,
          "a committed entry is never replaced");
  }
}

std::uint64_t History::fingerprint() const {
  Hash hash;
  hash.add(leaders_, written_.size());
  for (const Written& written : written_) hash.add(written.entry, written.previous_term);
  for (const Commit& commit : commits_) hash.add(commit.entry_term, commit.term);
  return hash.value();
}

}  // namespace quorate::sim::explorer
