// What happened to a node. Every successful write and every expiry is one event; it answers the
// request, goes into the history and to those who watch.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "server/v2/store/node.h"

namespace quorate::v2store {

enum class Action : std::uint8_t {
  set,
  create,
  update,
  compare_and_swap,
  compare_and_delete,
  remove,
  expire,
};

// "compareAndSwap": as clients see it. The action of a read is "get".
[[nodiscard]] std::string_view name_of(Action action);
[[nodiscard]] std::optional<Action> action_named(std::string_view name);

struct Event {
  Action action = Action::set;
  // Only the TTL was set anew: nobody who watches is told.
  bool is_refresh = false;
  std::string key{};  // the path
  // After the event. Of a removed node only the indices and whether it was a directory.
  NodeState node{};
  std::optional<NodeState> previous{};  // before it; none for a new node
  // When the command was made. What is left of a TTL is counted from here.
  Clock::Wall time{};

  [[nodiscard]] EventIndex index() const { return node.modified; }
  // Of the key and the values.
  [[nodiscard]] std::size_t bytes() const {
    return key.size() + node.value.size() + (previous ? previous->value.size() : 0);
  }
  [[nodiscard]] bool is_removal() const {
    return action == Action::remove || action == Action::compare_and_delete ||
           action == Action::expire;
  }
  // HTTP status 201 instead of 200.
  [[nodiscard]] bool is_creation() const {
    return action == Action::create || (action == Action::set && !previous);
  }
  friend bool operator==(const Event&, const Event&) = default;
};

// The answer, the history, the store and everybody who watches share one.
using EventPtr = std::shared_ptr<const Event>;

}  // namespace quorate::v2store
