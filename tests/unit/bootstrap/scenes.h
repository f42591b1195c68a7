// The inputs of the decision, enumerated: each state of this machine, and each probe. This machine
// is member 1 of cluster 7.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "server/bootstrap/decision/decision.h"

namespace quorate::bootstrap::scenes {

// The member list of member 1 or 2. "The peer" is the other one of these two.
enum class List : std::uint8_t {
  single,      // only itself
  last,        // only itself; it has removed the peer and member 3
  grown,       // likewise, and it has added learner 4
  sole_voter,  // the peer is its learner
  learner,     // it is the peer's learner
  three,       // 1, 2 and 3 vote
  empty,       // it has not received any data
};

enum class State : std::uint8_t {
  claiming,
  forced,  // claiming, with --force-new-cluster
  yielding,
  started,
  elected,     // started, and it has a leader
  leaderless,  // it has served
  serving,
};

struct Own {
  enum class Oddity : std::uint8_t {
    none,
    named,      // its token and its cluster's name are "blue"
    other_url,  // than in its data
    moved,      // another name too
    flags_of_peer,
    was_forced,
    expects_others,
    rejected,
    overruled,  // it is rejected, but has outlived the forced member 2
  };

  List list = List::empty;
  State state = State::claiming;
  Oddity oddity = Oddity::none;
  Self self{};
};

struct Seen {
  enum class What : std::uint8_t {
    nobody,
    unreachable,         // an address of --join is unreachable
    unreachable_and_me,  // likewise, and another address leads to this machine
    empty_peers,         // machines without data wait at the URLs of members 2 and 3
    unknown,             // in the state `serving` or `leaderless`
    member,
    two_clusters,  // this member, and one of cluster 9 that serves
  };
  enum class Oddity : std::uint8_t {
    none,
    green,       // its cluster's name
    same_join,   // and a newer log
    fresh,       // no member has served
    etcd,        // it tells only its members
    with_peers,  // its other members respond too, except member 1
    elsewhere,   // it responds at another URL than its list says
  };

  What what = What::nobody;
  std::uint64_t id = 0;
  bool is_same_cluster = false;
  List list = List::empty;
  State state = State::claiming;
  Oddity oddity = Oddity::none;
  Probe probe{};
};

inline constexpr const char* kJoin = "http://all:2379";

[[nodiscard]] Running report_of(std::uint64_t id, List list, State state);
[[nodiscard]] std::vector<Own> every_own();
[[nodiscard]] std::vector<Seen> every_seen();

[[nodiscard]] std::string described(const Own& own);
[[nodiscard]] std::string described(const Seen& seen);

}  // namespace quorate::bootstrap::scenes
