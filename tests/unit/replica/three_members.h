// A HandMember, and two fake members that grant every vote and acknowledge every append.
#pragma once

#include "tests/unit/replica/hand_member.h"

namespace quorate::replica::testing {

[[nodiscard]] HandMember::Options one_of_three();
// The fake members respond to all messages that the member has sent.
void respond(HandMember& member);
// Makes the member follow member 2 in term 2, and apply that leader's first entry.
void follow(HandMember& member);
// Member 2 sends these commands as committed entries.
void send_entries(HandMember& member, const std::vector<SharedBytes>& commands);
[[nodiscard]] raft::Message from_leader(raft::MessageType type, std::uint64_t leader = 2,
                                        std::uint64_t term = 2);
// The entries of the proposals that the member has forwarded since the last call.
[[nodiscard]] std::vector<SharedBytes> take_forwarded(HandMember& member);
// The entry of a put that another member has proposed.
[[nodiscard]] SharedBytes foreign_put(RequestId id, std::string_view key, std::string_view value);
// Runs until the member leads and the others have acknowledged its first entry.
void lead_and_respond(HandMember& member);

}  // namespace quorate::replica::testing
