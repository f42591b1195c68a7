// Configuration changes as entries of tests carry them: "add n4", "remove n1".
#pragma once

#include <string>
#include <string_view>

#include "server/raft/node.h"

namespace quorate::raft::testing {

// Verbs: add, learner, remove, update.
[[nodiscard]] std::string to_text(const ConfChange& change);
// Requires: the text has the form that to_text() writes.
[[nodiscard]] ConfChange conf_change_from(std::string_view text);
[[nodiscard]] Proposal proposal_of(const ConfChange& change);

[[nodiscard]] MemberId member_from(std::string_view text);  // n2, hex as in describe.h

}  // namespace quorate::raft::testing
