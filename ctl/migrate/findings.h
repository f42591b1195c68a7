// What a survey means for the move: what stands in the way, and what to do next. Pure.
#pragma once

#include <string>
#include <vector>

#include "ctl/migrate/survey.h"

namespace quorate::ctl::migrate {

// A table of the members, and a line each for the cluster version and the hashes.
[[nodiscard]] std::string status_text(const Survey& survey);

// The reasons not to move a member now. Each says what to do.
[[nodiscard]] std::vector<std::string> obstacles(const Survey& survey);
// What the operator should know, although it does not stand in the way.
[[nodiscard]] std::vector<std::string> notes(const Survey& survey);

// The member to move next; null if all run this release of Quorate, or are of an unknown kind.
[[nodiscard]] const MemberFacts* next_to_move(const Survey& survey);
// Requires: there are no obstacles.
[[nodiscard]] std::string next_step(const Survey& survey);

}  // namespace quorate::ctl::migrate
