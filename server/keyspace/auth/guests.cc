#include "server/keyspace/auth/guests.h"

#include "server/keyspace/namespaces.h"
#include "server/keyspace/path.h"

namespace quorate::keyspace {
namespace {

constexpr const char* kClosedMark = "/2/closed";

// A client whose only key is a lock has no key at times.
bool has_event_of_key(const History& history) {
  for (EventIndex index = history.next(); index > history.begin();) {
    index = index.prev();
    if (is_within(history.at(index)->key, kKeys)) return true;
  }
  return false;
}

}  // namespace

bool has_authentication(const Keyspace& keyspace) {
  const Node* node = keyspace.tree().find("/2/enabled");
  return node != nullptr && node->value.view() == "true";
}

bool is_marked_closed(const Keyspace& keyspace) {
  return keyspace.tree().find(kClosedMark) != nullptr;
}

bool is_used_by_guests(const Keyspace& keyspace) {
  if (is_marked_closed(keyspace)) return false;
  const Directory* keys = as_directory(*keyspace.tree().find(kKeys));
  return !keys->children.empty() || has_authentication(keyspace) ||
         has_event_of_key(keyspace.history());
}

Command mark_closed() {
  return {.operation = Operation::set, .key = kClosedMark, .value = SharedBytes{"true"}};
}

Command remove_closed_mark() {
  return {.operation = Operation::remove, .key = kClosedMark};
}

}  // namespace quorate::keyspace
