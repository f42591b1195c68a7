#include "server/membership/rollout.h"

#include <string>
#include <string_view>
#include <vector>

#include <doctest/doctest.h>

using namespace quorate::membership;

namespace {

// One letter for each other voter, named b, c and so on. R: linked and ready. H: linked and held.
// U: linked, but unfit. o: only this member dials. i: only that one dials. -: unreachable.
// F: linked and ready, but its disk is full.
std::vector<VoterLink> links_of(std::string_view voters) {
  std::vector<VoterLink> links;
  for (const char kind : voters) {
    links.push_back({.name = std::string(1, static_cast<char>('b' + links.size())),
                     .responds = kind != 'i' && kind != '-',
                     .dials_me = kind != 'o' && kind != '-',
                     .is_fit = kind != 'U',
                     .is_held = kind == 'H',
                     .disk = kind == 'F' ? DiskState::blocked : DiskState::writable});
  }
  return links;
}

std::string hold_beside(std::string_view voters, DiskState own = DiskState::writable) {
  return why_hold_rollout(links_of(voters), own);
}

}  // namespace

TEST_CASE("a rollout goes on when the cluster can lose a member, or never could") {
  for (const char* voters : {"", "R", "RR", "HH", "RH", "RRR", "RRRR", "RRR-", "RRRU"}) {
    CAPTURE(voters);
    CHECK(hold_beside(voters).empty());
  }
}

TEST_CASE("a rollout is held while the next loss would end the quorum") {
  CHECK(hold_beside("R-") == "c is unreachable");
  CHECK(hold_beside("UR") == "b is not ready");
  CHECK(hold_beside("RR-") == "d is unreachable");
  CHECK(hold_beside("RH--") == "d is unreachable; e is unreachable");
}

TEST_CASE("a cluster can lose a member if its healthy voters exceed the quorum") {
  for (const char* voters : {"RR", "HH", "RRR", "RRR-", "RRRF"}) {
    CAPTURE(voters);
    CHECK(can_lose_member(links_of(voters), DiskState::writable));
  }
  for (const char* voters : {"", "R", "R-", "RU", "RF", "Ro", "RR-", "RRRi"}) {
    CAPTURE(voters);
    CHECK_FALSE(can_lose_member(links_of(voters), DiskState::writable));
  }
}

TEST_CASE("a full disk holds a rollout, unless no member would get the clients") {
  CHECK(hold_beside("RF") == "c has a full or stalled disk");
  CHECK(hold_beside("RR", DiskState::blocked) == "this member has a full or stalled disk");
  for (const char* voters : {"", "F", "HH", "RRRR"}) {
    CAPTURE(voters);
    CHECK(hold_beside(voters, DiskState::blocked).empty());
  }
}

TEST_CASE("a rollout is held while a link works in only one direction") {
  CHECK(hold_beside("o") == "b cannot dial this member");
  CHECK(hold_beside("Ri") == "this member cannot dial c");
  CHECK(hold_beside("RRRo") == "e cannot dial this member");
}

TEST_CASE("a member of a linked quorum passes if no other would get the clients") {
  for (const char* voters : {"H-", "Ho", "HU", "HH--"}) {
    CAPTURE(voters);
    CHECK(hold_beside(voters).empty());
  }
  CHECK_FALSE(hold_beside("oo").empty());
  CHECK_FALSE(hold_beside("H---").empty());
}
