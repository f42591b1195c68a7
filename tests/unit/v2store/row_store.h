// The simplest backend for a v2 store: it keeps the rows in maps.
#pragma once

#include <map>
#include <string>

#include "common/ensure.h"
#include "server/v2store/store.h"

namespace quorate::v2store {

struct RowStore {
  std::map<std::string, NodeState> nodes{};
  std::map<EventIndex, EventPtr> events{};
  EventIndex index{};
  Statistics statistics{};

  void write(const Changes& changes) {
    for (const NodeChange& change : changes.nodes) {
      if (change.state) {
        nodes[change.key] = *change.state;
        continue;
      }
      nodes.erase(change.key);
      // '0' is the character after '/'.
      nodes.erase(nodes.lower_bound(change.key + '/'), nodes.lower_bound(change.key + '0'));
    }
    for (const EventPtr& event : changes.events) events[event->index()] = event;
    events.erase(events.begin(), events.lower_bound(changes.history_begin));
    index = changes.index;
    statistics = changes.statistics;
  }
  void restore(Store& store) const {
    store.clear();
    for (const auto& [key, state] : nodes) ENSURE(store.restore_node(key, state).has_value());
    for (const auto& [number, event] : events) ENSURE(store.restore_event(event).has_value());
    ENSURE(store.restore_end(index, statistics).has_value());
  }
};

}  // namespace quorate::v2store
