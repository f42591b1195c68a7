// A member worked by hand, and two others that say yes to everything they hear.
#pragma once

#include "tests/replica/hand_member.h"

namespace quorate::replica::testing {

[[nodiscard]] HandMember::Options one_of_three();
// The others answer what the member has sent.
void respond(HandMember& member);
// Member 2 leads term 2, and the member has applied its first entry.
void follow(HandMember& member);
// That leader sends these commands, committed.
void send_entries(HandMember& member, const std::vector<SharedBytes>& commands);
[[nodiscard]] raft::Message from_leader(raft::MessageType type, std::uint64_t leader = 2,
                                        std::uint64_t term = 2);
// The entries of the proposals that the member has forwarded since the last call.
[[nodiscard]] std::vector<SharedBytes> take_forwarded(HandMember& member);
// The entry of a put that another member has proposed.
[[nodiscard]] SharedBytes foreign_put(RequestId id, std::string_view key, std::string_view value);
// Until the member leads, and knows that they have its first entry.
void lead_and_respond(HandMember& member);

}  // namespace quorate::replica::testing
