#include "server/v2store/auth/guests.h"

#include "server/v2store/auth/records.h"
#include "server/v2store/namespaces.h"
#include "server/v2store/path.h"

namespace quorate::v2store {
namespace {

// The tree alone is not enough: a client whose only key is a lock has no key at times.
bool has_event_of_key(const History& history) {
  for (EventIndex index = history.next(); index > history.begin();) {
    index = index.prev();
    if (is_within(history.at(index)->key, kKeys)) return true;
  }
  return false;
}

}  // namespace

bool has_authentication(const Store& store) {
  const Node* node = store.tree().find("/2/enabled");
  return node != nullptr && node->value.view() == "true";
}

bool has_guest_without_reads(const Store& store) {
  const Node* node = store.tree().find("/2/roles/guest");
  const auto guest = node != nullptr ? parse_role(node->value.view()) : std::nullopt;
  return guest && (!guest->role.permissions.read || guest->role.permissions.read->empty());
}

bool is_used(const Store& store) {
  return store.has_keys() || has_authentication(store) || has_event_of_key(store.history());
}

}  // namespace quorate::v2store
