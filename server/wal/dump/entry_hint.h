// Summarizes a log entry in a few words.
#pragma once

#include <string>

#include "server/raft/types.h"

namespace quorate::wal {

// Returns one line: the request's name with its keys, ids and numbers ("put key=\"a\" value=3B"),
// or the effect of a conf change. Never shows a value or a password. Strings are truncated and
// escaped, so any bytes are safe to print.
std::string entry_hint(const raft::Entry& entry);

}  // namespace quorate::wal
