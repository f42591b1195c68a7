// What machines tell each other about themselves, and what one probe has heard.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/id.h"
#include "common/text/url.h"
#include "server/membership/contacts.h"
#include "server/membership/initial_cluster.h"
#include "server/membership/members.h"

namespace quorate::bootstrap {

// etcd's default for --initial-cluster-token.
inline constexpr std::string_view kDefaultToken = "etcd-cluster";
// The cluster's name that a token, a file or a report gives. Empty for the default, which has no
// name.
[[nodiscard]] std::string cluster_name_in(std::string_view text);

// A random number. A machine without data draws a new one at each start, unless its disk holds a
// promise. So an incarnation ends with its disk, and never comes back.
using Incarnation = Id<struct IncarnationTag>;

struct Machine {
  Incarnation incarnation;
  std::string name;
  std::vector<Url> peer_urls;  // sorted, at least one; the others ask the first

  friend bool operator==(const Machine&, const Machine&) = default;
};

// The first members of a cluster, by name.
using InitialMembers = std::vector<Machine>;

[[nodiscard]] membership::InitialCluster initial_cluster_of(const InitialMembers& initial_members);
// Takes the place of --initial-cluster-token, so that the ids follow from the incarnations.
[[nodiscard]] std::string token_of(const InitialMembers& initial_members);
[[nodiscard]] MemberId member_id_of(const Machine& initial_member,
                                    const InitialMembers& initial_members);
[[nodiscard]] ClusterId cluster_id_of(const InitialMembers& initial_members);

// An incarnation's only promise: it founds a cluster with these initial members or not at all.
struct Promise {
  enum class Stage : std::uint8_t {
    given,
    given_up,  // the machine will not be the first to start the cluster
    kept,      // the machine is a member, and creates its WAL
  };
  InitialMembers initial_members;
  Stage stage = Stage::given;
  std::set<Incarnation> lost{};  // initial members that will never run the cluster; only grows

  friend bool operator==(const Promise&, const Promise&) = default;
};

// The report of a machine without data.
struct Waiting {
  Machine machine;
  std::size_t expected = 0;  // --bootstrap-expect
  std::string token{};       // --initial-cluster-token
  std::optional<Promise> promise{};
  // The peer URLs that its own --join led to in its last probe, and whether all responded there.
  std::vector<Url> sees{};
  bool has_heard_all = false;

  friend bool operator==(const Waiting&, const Waiting&) = default;
};

// A random number for each process. It shows whether two ports belong to the same one.
using ProcessId = Id<struct ProcessTag>;

// The report of a machine with data.
struct Running {
  // A member of etcd tells only its members. If its member list needs credentials, it tells not
  // even those. Then `name` is its client URL, and `phase` is `serving` unless it says that it has
  // no leader.
  enum class Detail : std::uint8_t { none, members, all };
  enum class Phase : std::uint8_t {
    claiming,  // it has not started yet, and wants to
    yielding,  // it has not started, and will not before it has claimed and asked again
    started,
    serving,  // it has served clients since its start
  };

  ClusterId cluster;
  MemberId member{};
  std::string name{};            // by its flags
  std::vector<Url> peer_urls{};  // likewise
  Detail detail = Detail::all;
  Phase phase = Phase::serving;
  std::vector<membership::Member> members{};
  std::set<MemberId> removed{};
  MemberId leader{};
  Term leads{};                                        // its term, if it is the leader
  std::map<MemberId, membership::Contact> contacts{};  // of a leader
  std::string cluster_name{};                          // empty if the data holds none
  std::vector<std::string> join{};                     // --join, sorted
  bool is_forced = false;                              // --force-new-cluster, before it has started
  std::size_t learners_max = 0;                        // --max-learners
  Term last_term{};                                    // of its log, before it has started
  Index last_index{};
  ProcessId process{};
  std::string heard_at{};  // the peer URL at which the probe has read this report

  [[nodiscard]] bool is_unknown() const { return detail == Detail::none; }
  [[nodiscard]] const membership::Member* find(MemberId id) const;
  [[nodiscard]] std::size_t voters() const;
};

struct Unreachable {
  std::string address;
  std::string reason;
};

// One round of questions to the addresses of --join, to some peer URLs, and to the members that the
// responses list. A member that responds at several URLs counts for each. The responses may be from
// any moments between the probe's beginning and its end.
struct Probe {
  std::vector<Waiting> waiting;
  std::vector<Running> running;
  std::vector<Unreachable> unreachable;
  std::vector<Url> listed;    // the peer URLs that --join led to
  bool has_heard_all = true;  // no address of --join is unreachable
};

// Appends the peer URLs of these members.
void add_peer_urls(const std::vector<membership::Member>& members, std::vector<Url>& to);
// "m1 (8e9e05c52164694d at http://a:2380)"
[[nodiscard]] std::string described(const membership::Member& member);
// "`quoratectl member update 8e9e05c52164694d --peer-urls=http://a:2380`"
[[nodiscard]] std::string update_command(MemberId member, const std::vector<Url>& peer_urls);
// "http://a:2379 (connection refused), http://b:2379 (no response in time)"
[[nodiscard]] std::string described(const std::vector<Unreachable>& unreachable);

}  // namespace quorate::bootstrap
