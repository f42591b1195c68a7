// Schedules the progress notifications that streams send to their idle watches.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "common/clock.h"
#include "common/rng.h"

namespace quorate::watch {

class WatchStream;

// Thread: main.
class ProgressTimer {
 public:
  // Each stream's interval is up to a tenth longer, so that not all are due at once.
  ProgressTimer(const Clock& clock, std::chrono::nanoseconds interval, Rng rng)
      : clock_{clock}, interval_{interval}, rng_{rng} {}

  // A stream's entry in the timer. Destroying the entry stops it.
  class Entry {
   public:
    Entry() = default;
    ~Entry() { stop(); }
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;
    void stop();

   private:
    friend class ProgressTimer;
    ProgressTimer* timer_ = nullptr;  // null: not running
    Clock::Steady due_;
    std::uint64_t number_ = 0;
    std::chrono::nanoseconds interval_{};
  };

  void start(Entry& entry, WatchStream& stream);  // does nothing if the entry is running
  // Returns a stream that is due, and schedules it again an interval later. Null if none is due.
  [[nodiscard]] WatchStream* take_due();
  [[nodiscard]] std::optional<Clock::Steady> next() const;

 private:
  using Key = std::pair<Clock::Steady, std::uint64_t>;
  struct Value {
    Entry* entry;
    WatchStream* stream;
  };

  const Clock& clock_;
  std::chrono::nanoseconds interval_;
  Rng rng_;
  std::uint64_t last_number_ = 0;
  std::map<Key, Value> queue_;
};

}  // namespace quorate::watch
