// Observes an election: reports the leader, and every value that the leader proclaims. Like
// Contender, it returns the next action to its owner.
//
//            +--> nobody: FollowQueue -- first put: ShowHeard --+
//   begin -> LookFirst                                          +--> FollowKey -- put: ShowHeard
//      ^     +--> somebody: ShowFirst --------------------------+        |
//      +-------------------------- deleted ------------------------------+
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "common/id.h"

namespace quorate::concurrency {

struct NothingNew {};
// Find the oldest place that was created up to now.
struct LookFirst {};
// Watch the queue, or one key, for changes after this revision.
struct FollowQueue {
  Revision after;
};
struct FollowKey {
  std::string key;
  Revision after;
};
// Send the key that was found to the client, then watch that key.
struct ShowFirst {
  FollowKey follow;
};
// Send the change to the client. If it names a new leader, watch that key from now on.
struct ShowHeard {
  std::optional<FollowKey> follow;
};
using NextToSee = std::variant<NothingNew, LookFirst, ShowFirst, FollowQueue, ShowHeard>;

// A change of a watched key.
struct Heard {
  enum class Kind : std::uint8_t { put, deleted };
  Kind kind = Kind::put;
  std::string key;
  Revision revision;
};

// Thread: main.
class Observer {
 public:
  [[nodiscard]] NextToSee begin() { return LookFirst{}; }
  // Reports the result of LookFirst: the oldest key at this revision of the store.
  [[nodiscard]] NextToSee looked(const std::optional<std::string>& first, Revision revision);
  [[nodiscard]] NextToSee heard(const Heard& change);

 private:
  bool has_leader_ = false;
};

}  // namespace quorate::concurrency
