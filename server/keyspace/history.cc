#include "server/keyspace/history.h"

#include <utility>

#include "common/ensure.h"
#include "server/keyspace/event_json.h"
#include "server/keyspace/namespaces.h"
#include "server/keyspace/path.h"

namespace quorate::keyspace {
namespace {

std::size_t bytes_of(const Event& event) {
  return event.key.size() + event.node.value.size() +
         (event.previous ? event.previous->value.size() : 0);
}

}  // namespace

void History::add(EventPtr event) {
  ENSURE(event->index() == next_);
  const std::size_t bytes = bytes_of(*event);
  bytes_ += bytes;
  slots_.push_back({std::move(event), {}, bytes});
  next_ = next_.next();
  while (slots_.size() > kEventsMax || (bytes_ > kBytesMax && slots_.size() > 1)) {
    bytes_ -= slots_.front().bytes;
    slots_.pop_front();
  }
  // The oldest event goes next, and has long left the processor's caches.
  const Event& oldest = *slots_.front().event;
  __builtin_prefetch(&oldest);
  __builtin_prefetch(&oldest.previous);
}

void History::reset(EventIndex last) {
  slots_.clear();
  bytes_ = 0;
  next_ = last.next();
}

const SharedBytes& History::text_of(EventIndex index) {
  Slot& slot = slots_[index.value() - begin().value()];
  if (slot.text.empty()) {
    std::string text;
    append_event(*slot.event, kKeys, text);
    slot.text = SharedBytes{text += '\n'};
  }
  return slot.text;
}

bool answers_late(const Event& event, std::string_view path, bool is_recursive) {
  if (event.is_refresh) return false;
  if (event.key == path) return true;
  if (is_recursive && is_within(event.key, path)) return true;
  const bool is_directory_gone =
      (event.action == Action::remove || event.action == Action::expire) && event.previous &&
      event.previous->is_directory;
  return is_directory_gone && path.starts_with(event.key);
}

}  // namespace quorate::keyspace
