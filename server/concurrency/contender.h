// One call for a lock or for leadership. The contender puts a key into the queue, and waits until
// all older keys are gone. It returns the next action; the owner performs it and reports the
// result.
//
//   begin --> GrantLease --> TakePlace --> LookAhead ----> Won
//                                            ^   |
//                                   deleted  |   v  somebody is ahead
//                                         AwaitDeletion
//
// Any failure ends in Lost. If the caller leaves while it waits, its key is deleted: Withdraw.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "common/result.h"
#include "server/concurrency/queue.h"

namespace quorate::concurrency {

enum class LockKind : std::uint8_t { lock, leadership };

struct LockCall {
  LockKind kind = LockKind::lock;
  std::string name;
  LeaseId lease;      // 0: the contender gets a new lease
  std::string value;  // of the key; leadership only
};

// ---- Actions

struct Idle {};  // wait for the next event
struct GrantLease {};
// Create the key if it does not exist. If it exists, a campaign updates a value that differs, and a
// lock leaves the key unchanged.
struct TakePlace {
  std::string key;
  LeaseId lease;
};
// Find the youngest place that was created before this revision.
struct LookAhead {
  Revision before;
};
struct AwaitDeletion {
  std::string key;
  Revision after;  // only a deletion after this revision counts
};
struct Won {
  Place place;
  LeaseId lease;
  Revision revision;  // for the response's header
};
struct Withdraw {
  Place place;
};
struct Lost {
  Error error;
  std::optional<Place> withdraw;
};
using Next =
    std::variant<Idle, GrantLease, TakePlace, LookAhead, AwaitDeletion, Won, Withdraw, Lost>;

// ---- Results

struct Placed {
  Revision created;
  Revision revision;  // of the store, before any update of the value
};
// The result of LookAhead.
struct Ahead {
  std::optional<Place> place;
  // The contender's own key still exists, with its original create revision.
  bool is_own_there = false;
  Revision revision;  // of the store
};

// Thread: main.
class Contender {
 public:
  explicit Contender(LockCall lock_call) : lock_call_{std::move(lock_call)} {}

  [[nodiscard]] const LockCall& lock_call() const { return lock_call_; }
  [[nodiscard]] const Place& place() const { return place_; }

  [[nodiscard]] Next begin();
  [[nodiscard]] Next granted(const Result<LeaseId>& lease);
  [[nodiscard]] Next placed(const Result<Placed>& placed);
  [[nodiscard]] Next looked(const Ahead& ahead);
  [[nodiscard]] Next deleted();                   // the awaited key was deleted
  [[nodiscard]] Next failed(const Error& error);  // waiting for the deletion failed
  // Call when the caller has gone.
  [[nodiscard]] Next leave();

 private:
  enum class State : std::uint8_t { new_, granting, placing, waiting, left, over };

  Next take_place();
  Next win(Revision revision);
  Next lose(const Error& error);

  LockCall lock_call_;
  Place place_;         // once taken
  Revision placed_at_;  // the store's revision when the place was taken
  bool has_waited_ = false;
  State state_ = State::new_;
};

}  // namespace quorate::concurrency
