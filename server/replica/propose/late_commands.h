// Commands that Raft has got, and whose callers have had a timeout. Such a command may still be
// applied, and the audit log then needs its result.
#pragma once

#include <cstddef>
#include <map>
#include <optional>

#include "server/replica/propose/pending.h"

namespace quorate::replica {

// Thread: main.
class LateCommands {
 public:
  // `term`: the current one. Drops the command if the others fill the memory limit: the oldest are
  // the most likely to be in the log.
  void add(const Command& command, Term term);
  // Does nothing if the command is not here.
  void follow(RequestId id, CommandDone done);
  // Removes and returns the command of a committed entry. Its `done` may be empty.
  [[nodiscard]] std::optional<PendingCommands::Entry> take(const SharedBytes& data);
  // Forgets the commands of earlier terms, which can no longer commit (sent_proposals.h).
  void settle(Term applied);
  void clear();

 private:
  struct Late {
    PendingCommands::Entry entry;
    Term term;
  };

  std::map<RequestId, Late> commands_;
  std::size_t bytes_ = 0;
  Term settled_;
};

}  // namespace quorate::replica
