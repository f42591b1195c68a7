// Members as JSON, in a form that every member can read: for conf changes and for the backend.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "server/membership/members.h"

namespace quorate::json {
class Value;
}

namespace quorate::membership {

// {"id":1,"peerURLs":["http://a:2380"],"isLearner":true,"name":"a","clientURLs":[...]}; empty and
// false members left out, peerURLs null when empty, '<', '>' and '&' escaped as Go does.
[[nodiscard]] std::string to_json(const Member& member);

// What a conf change carries. `is_promotion`: an existing learner becomes a voter; only its id
// counts then.
struct MemberChange {
  Member member;
  bool is_promotion = false;
  // For a new learner: the proposer's --max-learners, so that every member decides alike. etcd
  // neither writes nor reads it.
  std::optional<std::size_t> learners_max{};
};
[[nodiscard]] std::string to_json(const MemberChange& change);
[[nodiscard]] Result<MemberChange> parse_member(std::string_view json);
[[nodiscard]] Result<MemberChange> read_member(const json::Value& object);
// Nothing unless the value is an array of members.
[[nodiscard]] std::optional<std::vector<Member>> members_in(const json::Value& list);

// The limit under which a member applies the addition of a learner. `configured` is its own
// --max-learners.
[[nodiscard]] std::size_t learners_max_of(const MemberChange& change,
                                          std::string_view cluster_version, std::size_t configured);

}  // namespace quorate::membership
