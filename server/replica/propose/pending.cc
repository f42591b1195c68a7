#include "server/replica/propose/pending.h"

#include <algorithm>
#include <utility>

#include "common/ensure.h"
#include "server/replica/base/entry_time.h"

namespace quorate::replica {

void PendingCommands::add(Command command, CommandDone done, std::uint64_t deadline_tick) {
  const RequestId id = command.header.id;
  if (!waiting_.empty()) {
    ENSURE(waiting_.back().id < id);
    ENSURE(waiting_.back().deadline_tick <= deadline_tick);
  }
  bytes_ += command.data.size();
  waiting_.push_back({id, deadline_tick, Entry{std::move(command), std::move(done)}});
  ++size_;
}

std::optional<PendingCommands::Entry> PendingCommands::take(const SharedBytes& data) {
  // The fast path: most commands are applied in the order proposed, and from the same buffer.
  if (!waiting_.empty()) {
    Waiting& first = waiting_.front();
    if (first.entry->command.data.view().data() == data.view().data()) return take(first);
  }
  // Another member's entry may have the same id.
  Waiting* const found = find(command_id(data.view()));
  if (found == nullptr || !is_same_command(found->entry->command.data, data)) return {};
  return take(*found);
}

std::optional<PendingCommands::Entry> PendingCommands::take(RequestId id) {
  Waiting* const found = find(id);
  return found == nullptr ? std::nullopt : take(*found);
}

PendingCommands::Waiting* PendingCommands::find(RequestId id) {
  if (waiting_.empty() || id < waiting_.front().id) return nullptr;
  const auto found =
      std::lower_bound(waiting_.begin(), waiting_.end(), id,
                       [](const Waiting& waiting, RequestId least) { return waiting.id < least; });
  if (found == waiting_.end() || found->id != id || !found->entry) return nullptr;
  return &*found;
}

std::optional<PendingCommands::Entry> PendingCommands::take(Waiting& waiting) {
  bytes_ -= waiting.entry->command.data.size();
  std::optional<Entry> entry = std::move(waiting.entry);
  waiting.entry.reset();
  --size_;
  while (!waiting_.empty() && !waiting_.front().entry) waiting_.pop_front();
  return entry;
}

std::size_t PendingCommands::expire(std::uint64_t tick, const Error& error,
                                    Callback<void(const Command&)> expiring) {
  std::size_t count = 0;
  for (; !waiting_.empty() && waiting_.front().deadline_tick <= tick; ++count) {
    auto entry = take(waiting_.front());
    if (expiring) expiring(entry->command);
    entry->done(entry->command, error);
  }
  return count;
}

void PendingCommands::fail_all(const Error& error) {
  auto waiting = std::exchange(waiting_, {});
  size_ = bytes_ = 0;
  for (Waiting& each : waiting) {
    if (each.entry) each.entry->done(each.entry->command, error);
  }
}

}  // namespace quorate::replica
