// A committed command from its decoding to its outcome. In between it may wait for rows that only
// the backend holds.
#pragma once

#include <utility>

#include "server/mvcc/held_rows.h"
#include "server/replica/apply/state_machine.h"
#include "server/replica/propose/pending.h"

namespace quorate::replica {

struct CommandInProgress {
  CommandInProgress(PendingCommands::Entry entry, Index index)
      : pending{std::move(entry)},
        work{pending.command, index, StateMachine::Work::Waiting{static_cast<bool>(pending.done)}} {
  }

  PendingCommands::Entry pending;
  StateMachine::Work work;  // points into `pending`, so neither is moved
  mvcc::HeldRows held;      // the rows that were fetched for it
};

}  // namespace quorate::replica
