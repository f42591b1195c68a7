// Short forms of v2 store requests and responses, so that tests are easy to read.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "server/v2store/event_json.h"
#include "server/v2store/namespaces.h"
#include "server/v2store/store.h"

namespace quorate::v2store {

// The first moment of the year 2026, and seconds after it.
inline constexpr Clock::Wall kNewYear{std::chrono::seconds{1'767'225'600}};
inline Clock::Wall at(int seconds) {
  return kNewYear + std::chrono::seconds{seconds};
}

// A command with chainable options: set("/a", "2").ttl(5).if_index(4)
struct Request : Command {
  Request&& directory() && { return also(is_directory, true); }
  Request&& recursive() && { return also(is_recursive, true); }
  Request&& ttl(int seconds) && { return also(expires, time + std::chrono::seconds{seconds}); }
  Request&& refresh() && { return also(is_refresh, true); }
  Request&& if_value(std::string_view text) && { return also(previous_value, text); }
  Request&& if_index(std::uint64_t index) && { return also(previous_index, EventIndex{index}); }
  Request&& now(int seconds) && { return also(time, at(seconds)); }

 private:
  template <class Field, class Content>
  Request&& also(Field& field, const Content& content) {
    field = content;
    return std::move(*this);
  }
};

inline Request request(Operation operation, std::string_view key, std::string_view value = {}) {
  Request made;
  made.operation = operation;
  made.key = std::string{kKeys}.append(key);
  made.value = SharedBytes{value};
  made.time = kNewYear;
  return made;
}
inline Request set(std::string_view key, std::string_view value = {}) {
  return request(Operation::set, key, value);
}
inline Request create(std::string_view key, std::string_view value = {}) {
  return request(Operation::create, key, value);
}
inline Request create_in(std::string_view key, std::string_view value = {}) {
  return request(Operation::create_in_order, key, value);
}
inline Request update(std::string_view key, std::string_view value = {}) {
  return request(Operation::update, key, value);
}
inline Request swap(std::string_view key, std::string_view value = {}) {
  return request(Operation::compare_and_swap, key, value);
}
inline Request erase(std::string_view key) {
  return request(Operation::remove, key);
}
inline Request compare_and_erase(std::string_view key) {
  return request(Operation::compare_and_delete, key);
}
inline Request get(std::string_view key) {
  return request(Operation::get, key);
}
inline Request expire(int seconds) {
  return request(Operation::expire, "").now(seconds);
}

// "102 Not a file (/d) [12]"
inline std::string text_of(const Failure& failure) {
  std::string cause = failure.cause;
  if (cause.starts_with(kKeys)) cause.erase(0, kKeys.size());
  return std::to_string(static_cast<int>(failure.code)) + ' ' +
         std::string{message_of(failure.code)} + " (" + cause + ") [" +
         std::to_string(failure.index.value()) + ']';
}
inline std::string text_of(const Event& event) {
  std::string out;
  append_event(event, kKeys, out);
  return out;
}

// A v2 store at index 3, like that of a single member after its start.
struct StartedV2Store : Store {
  StartedV2Store() {
    Request first = request(Operation::create, "");
    first.key = "/0/members/1/raftAttributes";
    ENSURE(apply(first).has_value());
    for (const char* key : {"/0/members/1/attributes", "/0/version"}) {
      Request next = request(Operation::set, "");
      next.key = key;
      ENSURE(apply(next).has_value());
    }
  }
  // Applies the command. Returns the event in JSON or the failure; empty for expire().
  std::string operator()(const Command& command) {
    const auto applied = apply(command);
    if (!applied) return text_of(applied.error());
    if (applied->event) return text_of(*applied->event);
    std::string out;
    if (applied->node != nullptr) {
      const Listing listing = command.is_recursive ? Listing::everything_below : Listing::children;
      append_get_event(*applied->node, listing, command.time, kKeys, out);
    }
    return out;
  }
};

}  // namespace quorate::v2store
