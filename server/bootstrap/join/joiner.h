// Decides how a machine without data enters a cluster: responses go in, the next step comes out.
// Pure: join.cc carries the steps out over the network, and the simulations over theirs.
//
//     +--> ask --> list --+--> remove --+     ask     a probe, which chooses the cluster
//     |                   +--> add -----+     list    its members, confirmed by a majority
//     |                   +--> enter    |     add     a learner with this machine's peer URLs
//     +---------------------------------+     enter   create the data directory with this id
//
// After an interruption, the member list tells how far the joiner had come.
//
// Raft relies on the votes and entries that a member has stored, and a wiped disk has lost them.
// So the joiner never takes the id of a member that has run. It has that member removed, and gets
// a new id. Removing an unreachable voter cannot cost the quorum: the voters that commit the
// removal are a majority with that voter counted, so they are also a majority without it.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/clock.h"
#include "common/result.h"
#include "common/text/url.h"
#include "server/bootstrap/decision/decision.h"

namespace quorate::join {

struct Machine {
  std::string name;
  std::vector<Url> peer_urls;
  std::chrono::milliseconds election_timeout{1000};
  bool may_have_founded = false;  // an initial member votes before it publishes its name
  std::string token{};            // --initial-cluster-token
  ClusterId cluster{};            // the only one that it may join; 0: any that fits the token
  MemberId name_taken_by{};       // an earlier start has found this member running under its name

  // How long the leader must not have heard of the member of this name before it is removed. A
  // member at this machine's own address cannot come back. One elsewhere may only be rebooting.
  [[nodiscard]] std::chrono::milliseconds silence_here() const { return 5 * election_timeout; }
  [[nodiscard]] std::chrono::milliseconds silence_elsewhere() const {
    return 60 * election_timeout;
  }
  // How long a call may take.
  [[nodiscard]] std::chrono::milliseconds timeout() const {
    return std::chrono::seconds{1} + 2 * election_timeout;
  }
};

// The response to a linearizable MemberList, or to a MemberAdd. A majority of the voters has
// confirmed it.
struct MemberList {
  ClusterId cluster;
  Term term;
  std::vector<membership::Member> members;
};

struct Step {
  enum class Kind : std::uint8_t { ask, list, add, remove, enter, refuse };

  Kind kind = Kind::ask;
  std::chrono::milliseconds pause{};  // before the step
  std::string reason{};               // why the joiner waits, removes or refuses; may be empty
  ClusterId cluster{};                // enter; list: the only cluster that counts, unless 0
  MemberId member{};                  // remove, enter; refuse: Machine::name_taken_by from now on
  Term term{};                        // enter: the first term of the new member
};

// The first step is `ask`. Each method takes the outcome of the step of its name.
class Joiner {
 public:
  // The clock must outlive the joiner.
  Joiner(Machine machine, const Clock& clock);

  // Call when the step `ask` begins. Returns the peer URLs to ask besides --join.
  [[nodiscard]] std::vector<Url> begin_probe();
  [[nodiscard]] Step asked(bootstrap::Probe probe);
  [[nodiscard]] Step listed(Result<MemberList> list);
  [[nodiscard]] Step added(const Result<MemberList>& list);
  [[nodiscard]] Step removed(const Status& status);
  [[nodiscard]] const std::string& cluster_name() const { return choice_.cluster_name; }

 private:
  using Member = membership::Member;

  [[nodiscard]] Step add();
  [[nodiscard]] Step await_earlier();
  [[nodiscard]] Step judge_namesake(const Member& old);
  [[nodiscard]] bool is_heard_again(const membership::Contact* contact);
  [[nodiscard]] std::optional<Step> hindrance_after_removal(const Member& old) const;
  [[nodiscard]] Step refuse_name(const Member& other);
  [[nodiscard]] Step judge_unstarted(const Member& own);
  [[nodiscard]] Step without_majority() const;
  [[nodiscard]] Step wait(std::string why) const;
  [[nodiscard]] Step wait_for_url(const Member& holder) const;
  [[nodiscard]] Step failed(const std::string& what, const Error& error) const;
  [[nodiscard]] const bootstrap::Running* leader() const;
  [[nodiscard]] const membership::Contact* contact_with(MemberId member) const;
  [[nodiscard]] std::set<MemberId> counted_learners() const;
  [[nodiscard]] const Member* namesake() const;
  [[nodiscard]] const Member* holder_of_urls(const std::vector<Member>& members) const;
  [[nodiscard]] bool is_unstarted_self(const Member& member) const;

  Machine machine_;
  const Clock& clock_;
  Clock::Steady begun_at_;
  Clock::Steady asked_at_{};  // no report of the newest probe is older
  bootstrap::Decision choice_;
  bootstrap::Probe probe_;   // the newest, with the members of the chosen cluster
  Result<MemberList> list_;  // the newest
  // When the leader first reported that it still hears the member of this machine's name.
  std::optional<Clock::Steady> namesake_reported_at_;

  MemberId own_;  // the learner that this joiner has added
  Clock::Steady added_at_{};
  std::set<MemberId> earlier_;  // the members that had no name at that moment

  std::set<MemberId> learners_at_refusal_;  // when the cluster refused one more
  Clock::Steady refused_at_{};
  std::optional<Step> refusal_;  // ends the joiner, once own_ is removed
};

}  // namespace quorate::join
