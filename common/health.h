// The definition of a cluster's health. /readyz?include=peers, `quoratectl status`, the console and
// the alerts share it.
//
// A member serves as soon as one side of each link can dial the other. That is not enough to lose
// a member. Say that b and c have returned with new addresses, and DNS still has their old ones.
// Both dial a, so both serve. But neither reaches the other, so the quorum ends with a. A follower
// also dials the leader to renew a lease. So any two voters must dial each other.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "common/id.h"

namespace quorate {

// A WAL that has finished no pending write for this long has stalled, as in QuorateDiskStalled.
inline constexpr int kStallSeconds = 10;

// A voter with a full or stalled disk serves reads, but no write can depend on it.
enum class DiskState : std::uint8_t { writable, blocked };

// Another voter, as one member has just found it.
struct VoterLink {
  std::string name;
  bool responds = false;  // to a request that this member has just sent to its peer URL
  bool dials_me = false;  // it has a stream open to this member's peer URL
  bool is_fit = false;    // it serves, has caught up, and has intact data
  bool is_held = false;   // it has not passed /readyz?include=peers, so it gets no clients
  DiskState disk = DiskState::writable;
  MemberId id{};

  [[nodiscard]] bool is_linked() const { return responds && dials_me && is_fit; }
  [[nodiscard]] bool is_healthy() const { return is_linked() && disk == DiskState::writable; }
};

// True if this voter and its healthy peers are still a quorum without any one of them, and no link
// works in only one direction. Never true of one or two voters. Requires: this voter is fit.
[[nodiscard]] bool can_lose_member(std::span<const VoterLink> others, DiskState own_disk);

}  // namespace quorate
