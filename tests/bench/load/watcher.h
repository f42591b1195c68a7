// Watches all objects of a resource with their previous values, as an API server does. The previous
// value of each event must be the last one that this watcher has seen, so a gap always shows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tests/bench/load/balancer.h"
#include "tests/bench/load/objects.h"

namespace quorate::bench {

class Watcher final : public Listener {
 public:
  // `objects` has the revisions that held at `revision`, and must outlive this watcher. The
  // watch begins at entry number `first` of `endpoint`.
  Watcher(Loop& loop, const std::string& endpoint, const Objects& objects, std::uint64_t revision,
          std::size_t first);
  Watcher(const Watcher&) = delete;
  Watcher& operator=(const Watcher&) = delete;

  // If a restart has ended the watch, continues it at another member. Call it often.
  void resume();

  [[nodiscard]] std::uint64_t events() const { return events_; }
  [[nodiscard]] std::uint64_t revision() const { return revision_; }  // of the last event
  // Events that came after a gap, out of order, or without both whole values.
  [[nodiscard]] std::uint64_t wrong_events() const { return wrong_events_; }
  // The number of objects whose last known change has not arrived.
  [[nodiscard]] std::uint64_t objects_behind() const;

  void on_message(Pipe& pipe, StreamNumber stream, std::string_view message) override;
  void on_end(Pipe& pipe, StreamNumber stream) override;

 private:
  void take(std::string_view event);

  const Objects& objects_;
  Restarts restarts_;
  Balancer balancer_;
  bool has_stream_ = false;
  bool is_created_ = false;
  std::vector<std::uint64_t> seen_;
  std::uint64_t revision_;
  std::uint64_t events_ = 0;
  std::uint64_t wrong_events_ = 0;
};

}  // namespace quorate::bench
