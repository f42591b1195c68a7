// Which cluster is this machine's own, and may it act as a member of it? One pure function decides
// that from the flags, the data directory and a probe. It runs at every start, and again while the
// member runs. It has two steps: classify() each other machine (facts.h), and take the first rule
// that fits (rules.cc).
//
// A member that is a majority by itself needs nobody's vote, so only this decision keeps it from
// becoming a second cluster. Of several such members that start together, at most one goes on: each
// publishes its claim before it asks, and starts only if all others have yielded.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "server/bootstrap/decision/groups.h"
#include "server/bootstrap/decision/report.h"

namespace quorate::bootstrap {

struct Self {
  enum class Data : std::uint8_t {
    none,      // it joins or founds. `report.cluster` is 0, or the only cluster that it may join.
    listed,    // none either, but --initial-cluster gives it the id `report.member`
    restored,  // from a snapshot, and it has not heard of a leader since
    unused,    // no client has ever stored anything in it
    used,
  };

  Running report;
  Data data = Data::used;
  std::string token{kDefaultToken};  // --initial-cluster-token
  std::size_t expected = 0;          // --bootstrap-expect
  std::string data_dir{};            // for the messages
  std::vector<Url> listed{};         // the peer URLs of the others in --initial-cluster
  bool was_forced = false;           // at its last start too
  bool is_rejected = false;          // a member has told its transport that it was removed
  std::set<MemberId> overruled{};    // from the last decision of this process
  // The peer URLs of a member that has taken this machine for another member of its cluster.
  std::vector<Url> caller{};

  [[nodiscard]] bool has_data() const { return data != Data::none && data != Data::listed; }
};

enum class Action : std::uint8_t {
  start,  // or go on
  wait,
  yield,  // wait, and report the phase `yielding`
  refuse,
  removed,  // end, because the cluster has removed this member
  discard,  // delete the unused data, and start again without it
  join,
  bootstrap,  // only a Bootstrapper decides that
};

struct Decision {
  Action action = Action::start;
  std::string_view rule{};  // its name; a literal
  std::string reason{};     // the next step and the rule's name; with `start`, a warning or empty
  bool is_mistake = false;  // the operator has to act
  ClusterId cluster{};      // join; 0 if no member has told it yet
  std::string cluster_name{};
  // Forced members that have removed this one, although its own group went on working.
  std::set<MemberId> overruled{};
};

[[nodiscard]] Decision decide(const Self& self, const Probe& probe);

// True if the member must not start before a probe. The others start at once, and serve clients
// after their first probe, which has a short time limit.
[[nodiscard]] bool must_ask_first(const Self& self);
// The peer URLs that a probe asks besides --join.
[[nodiscard]] std::vector<Url> whom_to_ask(const Self& self);

}  // namespace quorate::bootstrap
