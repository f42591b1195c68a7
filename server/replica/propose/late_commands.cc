#include "server/replica/propose/late_commands.h"

#include <utility>

#include "server/replica/base/entry_time.h"

namespace quorate::replica {
namespace {

constexpr std::size_t kLateBytesMax = std::size_t{64} << 20;

// The entry's data, the parsed request, and the callback.
std::size_t late_bytes(const Command& command) {
  return 2 * command.data.view().size() + 1024;
}

}  // namespace

void LateCommands::add(const Command& command, Term term) {
  if (bytes_ >= kLateBytesMax) return;
  bytes_ += late_bytes(command);
  commands_.emplace(command.header.id, Late{{command, {}}, term});
}

void LateCommands::follow(RequestId id, CommandDone done) {
  const auto found = commands_.find(id);
  if (found != commands_.end()) found->second.entry.done = std::move(done);
}

std::optional<PendingCommands::Entry> LateCommands::take(const SharedBytes& data) {
  if (commands_.empty()) return {};
  const auto found = commands_.find(command_id(data.view()));
  // Another member's entry may have the same id.
  if (found == commands_.end() || !is_same_command(found->second.entry.command.data, data))
    return {};
  bytes_ -= late_bytes(found->second.entry.command);
  return std::move(commands_.extract(found).mapped().entry);
}

void LateCommands::settle(Term applied) {
  if (std::exchange(settled_, applied) == applied) return;
  std::erase_if(commands_, [&](const auto& each) {
    const bool is_lost = each.second.term < applied;
    if (is_lost) bytes_ -= late_bytes(each.second.entry.command);
    return is_lost;
  });
}

void LateCommands::clear() {
  commands_.clear();
  bytes_ = 0;
}

}  // namespace quorate::replica
