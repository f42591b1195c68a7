// Changes as server-sent events (https://html.spec.whatwg.org/multipage/server-sent-events.html).
//
// An event's id is the place in the history after that event. A transaction at revision 7 that
// writes three watched keys gives the ids "7.1", "7.2" and "7". A client that resumes with "7.1"
// gets revision 7 again without its first event; one that resumes with "7" begins at revision 8.
// Every member has the events of a revision in the same order, so an id holds on all of them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "server/mvcc/key_value.h"
#include "server/v3/plain/problem.h"

namespace quorate::v3::plain {

struct EventId {
  std::int64_t revision = 0;
  std::int64_t events = 0;  // of that revision, that the client has; 0: all

  [[nodiscard]] bool is_partial() const { return events > 0; }
};

[[nodiscard]] std::optional<EventId> parse_event_id(std::string_view text);

inline constexpr std::string_view kKeepAliveComment = ": keep-alive\n\n";

// Writes the events of one watch, and tracks the client's place.
class EventWriter {
 public:
  EventWriter(EventId after, mvcc::Values values) : place_{after}, values_{values} {}

  [[nodiscard]] EventId place() const { return place_; }

  // The first event. It gives the client an id before any key has changed.
  void ready(std::int64_t store_revision, std::string& out) const;
  // Requires: the WatchResponse holds whole revisions.
  void changes(std::string_view response, std::string& out);
  // The client has all events up to `revision`. Moves its id there, without an event.
  void progress(std::int64_t revision, std::string& out);

 private:
  EventId place_;
  mvcc::Values values_;
};

// The last event of a stream. It has no id.
[[nodiscard]] std::string error_event(const Problem& problem);

}  // namespace quorate::v3::plain
