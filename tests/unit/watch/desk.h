// A hub on an in-memory store. The test controls the store and the clock.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "server/watch/hub.h"
#include "tests/unit/common/fake_clock.h"
#include "tests/unit/watch/fake_history.h"
#include "tests/unit/watch/recorder.h"

namespace quorate::watch {

struct Desk {
  explicit Desk(const Config& config = {}) : hub{config, store, clock, Rng{1}, store.revision()} {}

  void apply(const std::vector<Change>& changes) {
    const auto rows = store.apply(changes);
    if (!rows.empty()) hub.on_applied(rows);
  }
  // Drops the rows of a begun compaction as early as the hub allows.
  bool end_turn() {
    const bool has_more = hub.flush();
    if (store.dropped() < store.compacted() && !hub.needs_history(store.compacted())) {
      store.drop_rows();
    }
    return has_more;
  }
  void flush() {
    while (end_turn()) {
    }
  }
  void apply_and_flush(const std::vector<Change>& changes) {
    apply(changes);
    flush();
  }

  FakeHistory store;
  FakeClock clock;
  Hub hub;
};

// One client of the hub.
struct Client {
  explicit Client(Desk& at) : desk{at}, stream{at.hub.open(port)} {}

  void create(CreateRequest request) { stream->create(request, {}); }
  // Ends the turn and returns the responses that arrived since the last call.
  std::vector<std::string> told() {
    desk.flush();
    return texts_of(port.take());
  }
  void reads_again() {
    port.is_stalled = false;
    stream->on_writable();
  }

  Desk& desk;
  Recorder port;
  std::unique_ptr<WatchStream> stream;
};

}  // namespace quorate::watch
