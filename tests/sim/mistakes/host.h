// A simulated machine: its flags, its disk and its process.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/clock.h"
#include "server/bootstrap/founding/bootstrapper.h"
#include "server/bootstrap/join/joiner.h"
#include "server/raft/node.h"
#include "tests/sim/mistakes/history.h"

namespace quorate::sim::mistakes {

using bootstrap::Running;
using Instant = Clock::Steady;

struct Data {
  ClusterId cluster;
  MemberId member;
  std::string cluster_name;
  bootstrap::Self::Data kind = bootstrap::Self::Data::used;
  std::vector<membership::Member> members{};
  std::set<MemberId> removed{};
  Term term{};
  History log{};
  Index commit{};
  bool was_forced = false;
  std::uint64_t origin = 0;  // differs for each restore and each forced start
};

struct Disk {
  std::optional<Data> data{};
  std::optional<bootstrap::Waiting> promise{};
  MemberId name_taken_by{};
  std::optional<Data> set_aside{};  // by --auto-repair, until the machine has rejoined
};

// A probe under way. Each address is read at a moment of its own.
struct Questions {
  std::vector<std::pair<Url, bool>> open;  // true: an address of --join
  std::set<Url> asked{};
  bootstrap::Probe probe{};
};

using Leadership = std::pair<bootstrap::ProcessId, Term>;

// A process while it does not lead.
struct Follower {
  raft::Node node;
  bool votes = false;
  MemberId leader{};   // the last that it has heard
  Leadership heard{};  // the last whose whole log it has taken
  std::uint32_t silent_ticks = 0;
  Leadership confirmed_by{};  // of its last read
  std::optional<Index> read_index{};
};

// What a leader knows of a follower's log.
struct Match {
  Index index;
  Index next;
};

struct Process {
  bootstrap::ProcessId id;
  Instant begun;
  std::optional<bootstrap::Bootstrapper> bootstrapper{};
  std::optional<join::Joiner> joiner{};
  join::Step step{};
  ClusterId chosen{};  // gave the last list
  bootstrap::Waiting waiting{};
  Running::Phase phase = Running::Phase::claiming;
  std::optional<Questions> questions{};
  Instant due{};  // of its next probe or step
  bool is_cleared = false;
  bool has_published = false;
  bool is_rejected = false;
  std::set<MemberId> overruled{};
  std::vector<Url> caller{};
  MemberId leader{};
  std::optional<Follower> follower{};

  // Of a leader.
  std::optional<Instant> leads_since{};
  Index first_index{};  // of its term
  bool has_quorum = false;
  Term newer_term{};  // a follower has told it
  std::map<MemberId, Match> matches{};
  std::map<MemberId, std::pair<Instant, bool>> heard{};  // when, and whether at all
};

// `etcd` makes no decision at its start, and tells less in a probe.
enum class Release : std::uint8_t { current, etcd };

struct Host {
  int team = 0;  // the cluster that the operator means
  std::string name;
  Url url;
  bool exists = true;
  Release release = Release::current;
  bool has_join = true;      // otherwise --initial-cluster
  bool is_in_join = true;    // of its team
  std::size_t expected = 0;  // --bootstrap-expect
  bool is_read_replica = false;
  bool is_forced = false;
  int side = 0;  // of a partition
  Disk disk{};
  Disk earlier{};  // a snapshot of the volume
  std::optional<Process> process{};
  Instant boots_at{};
  Instant last_ran{};  // as a started member
  std::string said{};  // why it last waited or ended
};

[[nodiscard]] bool has_started(const Host& host);
[[nodiscard]] bool serves(const Host& host);
[[nodiscard]] bool votes(const Data& data);
[[nodiscard]] const membership::Member* find(const Data& data, MemberId id);

}  // namespace quorate::sim::mistakes
