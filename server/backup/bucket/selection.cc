#include "server/backup/bucket/selection.h"

#include <algorithm>
#include <iterator>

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
         (wanted.time && reached.time > *wanted.time);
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

std::vector<Span> spans_of(const Listing& listing) {
  std::vector<Span> spans;
  for (const Stored& snapshot : listing.snapshots) {
    if (!spans.empty() && snapshot.end.index <= spans.back().last.index) {
      spans.back().last.time = std::max(spans.back().last.time, snapshot.end.time);
      continue;
    }
    Chain chain = chain_from(snapshot, listing.changes, {});
    // The clocks of the writers may differ. Only the latest time restores the last state.
    Clock::Wall& latest = chain.reached.time;
    latest = std::max(latest, snapshot.end.time);
    for (const Stored& each : chain.selection.changes) {
      if (each.end.index <= chain.reached.index) latest = std::max(latest, each.end.time);
    }
    spans.push_back({snapshot.end, chain.reached, std::move(chain.gap)});
  }
  return spans;
}

// As in a directory, a snapshot with exactly the wanted revision is the second choice.
std::optional<Selection> select_objects(const Listing& listing, const Wanted& wanted) {
  const Stored* before = nullptr;
  const Stored* exact = nullptr;
  for (const Stored& each : listing.snapshots) {
    if (wanted.base && each.end.index != *wanted.base) continue;
    if (wanted.time && each.end.time > *wanted.time) continue;
    if (!wanted.revision || each.end.revision < *wanted.revision) before = &each;
    if (exact == nullptr && each.end.revision == wanted.revision) exact = &each;
  }
  if (before != nullptr) {
    if (wanted.index) return select_up_to(*before, listing.changes, *wanted.index);
    Chain chain = chain_from(*before, listing.changes, wanted);
    if (chain.reached.revision == wanted.revision)
      add_next_object(listing.changes, chain.selection);
    if (exact == nullptr || is_enough(chain.reached, wanted)) return std::move(chain.selection);
  }
  return exact == nullptr ? std::nullopt : std::optional{Selection{*exact, {}}};
}

}  // namespace quorate::backup
