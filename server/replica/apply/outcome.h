// What applying a command gave.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "server/lease/record.h"
#include "server/mvcc/outcome.h"
#include "server/replica/apply/alarms.h"
#include "server/v2/store/store.h"

namespace quorate::replica {

struct Nothing {};
// Made for a user who has logged in.
struct Token {
  std::string text;
};
// Of a request of version 2. A node in it is valid until the next command is applied.
using V2Outcome = v2store::Response<v2store::Applied>;
// Which alternative follows from the command.
using Outcome = std::variant<Nothing, mvcc::PutOutcome, mvcc::DeleteOutcome, mvcc::TxnOutcome,
                             lease::Record, std::vector<Alarm>, Token, V2Outcome>;

struct Applied {
  Revision revision;  // of the store after the command
  Outcome outcome;
};

}  // namespace quorate::replica
