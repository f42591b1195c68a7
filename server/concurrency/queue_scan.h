// Finds the oldest or youngest key of a queue. It works in slices, so a long queue delays nobody.
#pragma once

#include <optional>
#include <string_view>

#include "server/concurrency/queue.h"
#include "server/mvcc/key_index.h"

namespace quorate::concurrency {

// Thread: main. Keys may come and go between slices. A key that is found existed when it was
// visited. If none is found, none is left: keys created during the scan are younger than the limit.
class QueueScan {
 public:
  enum class Wants : std::uint8_t { oldest, youngest };
  // Considers only the keys created at `limit` or before. Requires: the store has reached `limit`.
  QueueScan(std::string_view name, Revision limit, Wants wants)
      : range_{name}, from_{range_.begin()}, limit_{limit}, wants_{wants} {}

  // Visits up to `keys_max` more keys. True when the scan is complete.
  [[nodiscard]] bool advance(const mvcc::KeyIndex& index, std::size_t keys_max);
  [[nodiscard]] const std::optional<Place>& found() const { return found_; }

 private:
  void take(const mvcc::KeyIndex& index, const mvcc::Found& key);

  QueueRange range_;
  std::string from_;  // the next possible key
  Revision limit_;
  Wants wants_;
  std::optional<Place> found_;
};

}  // namespace quorate::concurrency
