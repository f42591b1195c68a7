// --strict-reconfig-check: a membership change must leave a quorum of started members. A new voter
// raises the quorum before it has started.
#pragma once

#include <cstdint>
#include <set>

#include "common/id.h"
#include "common/result.h"
#include "server/membership/members.h"

namespace quorate::membership {

[[nodiscard]] Status may_add_voter(const Members& members);
// A learner may always be removed. An unknown id is refused later, when the change is applied.
[[nodiscard]] Status may_remove(const Members& members, MemberId id);
[[nodiscard]] Status may_promote(const Members& members);

// The same checks, based on the members that respond right now.
[[nodiscard]] bool has_all_voters(const Members& members, const std::set<MemberId>& present);
[[nodiscard]] bool has_quorum_without(const Members& members, MemberId voter,
                                      const std::set<MemberId>& present);
[[nodiscard]] bool has_quorum_with(const Members& members, MemberId learner,
                                   const std::set<MemberId>& present);

// A learner is promoted only if it has at least nine tenths of the leader's log.
[[nodiscard]] Status is_in_sync(Index learner, Index leader);

}  // namespace quorate::membership
