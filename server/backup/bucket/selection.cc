#include "server/backup/bucket/selection.h"

#include <algorithm>
#include <iterator>

#include "server/backup/restore/archive_times.h"

namespace quorate::backup {
namespace {

struct Chain {
  Selection selection;
  Point reached;
  std::optional<Gap> gap{};
};

Index after_of(const Stored& changes) {
  return changes.after.value_or(Index{});
}

// A block behind the wanted time shows that nothing else changed until then.
bool is_enough(const Point& reached, const Wanted& wanted) {
  return (wanted.revision && reached.revision >= *wanted.revision) ||
         (wanted.time && reached.time > *wanted.time && reached.index >= wanted.place.earliest);
}

// At each step, takes the object that leads furthest.
Chain chain_from(const Stored& snapshot, std::vector<Stored> changes, const Wanted& wanted) {
  std::erase_if(changes, [&](const Stored& each) { return each.end.index <= snapshot.end.index; });
  std::ranges::stable_sort(changes, {}, after_of);
  Chain chain{{snapshot, {}}, snapshot.end};
  for (auto next = changes.begin(); next != changes.end() && !is_enough(chain.reached, wanted);) {
    const auto behind = std::find_if(next, changes.end(), [&](const Stored& each) {
      return after_of(each) > chain.reached.index;
    });
    if (behind == next) {
      chain.selection.changes.push_back(*next);
      chain.gap = missing_entries(chain.reached.index, after_of(*next), next->end.index);
      break;
    }
    const auto best = std::ranges::max_element(next, behind, {},
                                               [](const Stored& each) { return each.end.index; });
    for (; next != behind; ++next) {
      const bool is_taken = next == best && best->end.index > chain.reached.index;
      (is_taken ? chain.selection.changes : chain.selection.rivals).push_back(*next);
    }
    if (best->end.index > chain.reached.index) chain.reached = best->end;
  }
  return chain;
}

// The names do not tell which of the objects with the entry `index` has a block that ends there. So
// this takes all that continue the chain.
Selection select_up_to(const Stored& snapshot, const std::vector<Stored>& changes, Index index) {
  if (snapshot.end.index >= index) return {snapshot, {}};
  std::vector<Stored> earlier;
  std::vector<Stored> later;
  for (const Stored& each : changes) (each.end.index < index ? earlier : later).push_back(each);
  Chain chain = chain_from(snapshot, std::move(earlier), {});
  std::vector<Stored>& taken = chain.selection.changes;
  const auto continues = [&](const Stored& each) { return after_of(each) <= chain.reached.index; };
  if (std::ranges::any_of(later, continues)) {
    if (chain.gap) taken.pop_back();
    std::ranges::copy_if(later, std::back_inserter(taken), continues);
  } else if (!chain.gap && !later.empty()) {
    taken.push_back(later.front());  // shows the gap
  }
  return std::move(chain.selection);
}

// The next object shows what follows the wanted revision (left_out.h). An object of another writer
// may need another secret key, which must not fail the restore. Requires: the selection has
// changes.
void add_next_object(const std::vector<Stored>& changes, Selection& selection) {
  const Stored& last = selection.changes.back();
  const auto next = std::ranges::find_if(changes, [&](const Stored& each) {
    return each.writer == last.writer && after_of(each) == last.end.index &&
           each.end.index > last.end.index;
  });
  if (next != changes.end()) selection.changes.push_back(*next);
}

}  // namespace

std::vector<Span> spans_of(const Listing& listing, Clock::Wall now) {
  std::vector<Span> spans;
  for (const Stored& snapshot : listing.snapshots) {
    if (!spans.empty() && snapshot.end.index <= spans.back().last.index) {
      SpanTimes::add_snapshot(snapshot.end, now, spans.back());
      continue;
    }
    Chain chain = chain_from(snapshot, listing.changes, {});
    SpanTimes times{snapshot.end, now};
    for (const Stored& each : chain.selection.changes) {
      if (each.end.index <= chain.reached.index) times.add(each.end.time, TimeOf::change);
    }
    spans.push_back(times.finish(chain.reached, std::move(chain.gap)));
  }
  return spans;
}

std::vector<Stored> changes_in_order(std::vector<Stored> changes) {
  std::ranges::sort(changes, [](const Stored& one, const Stored& other) {
    return std::pair{after_of(one), other.end.index} < std::pair{after_of(other), one.end.index};
  });
  std::vector<Stored> needed;
  for (const Stored& each : changes) {
    if (needed.empty() || each.end.index > needed.back().end.index) needed.push_back(each);
  }
  return needed;
}

std::optional<Selection> select_objects(const Listing& listing, const Wanted& wanted) {
  std::vector<Point> snapshots(listing.snapshots.size());
  std::ranges::transform(listing.snapshots, snapshots.begin(), &Stored::end);
  std::optional<Selection> selection;
  for (const std::size_t at : choose_bases(snapshots, wanted)) {
    const Stored& base = listing.snapshots[at];
    if (base.end.revision == wanted.revision) return Selection{base, {}};
    if (wanted.index) return select_up_to(base, listing.changes, *wanted.index);
    Chain chain = chain_from(base, listing.changes, wanted);
    if (chain.reached.revision == wanted.revision)
      add_next_object(listing.changes, chain.selection);
    selection = std::move(chain.selection);
    if (is_enough(chain.reached, wanted)) break;
  }
  return selection;
}

}  // namespace quorate::backup
