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
#include "server/bootstrap/founding/founder.h"
#include "server/bootstrap/join/joiner.h"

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
  Index last{};
  bool was_forced = false;
  std::uint64_t origin = 0;  // differs for each restore and each forced start
};

struct Disk {
  std::optional<Data> data{};
  std::optional<bootstrap::Waiting> promise{};
  MemberId name_taken_by{};
};

// A survey under way. Each address is read at a moment of its own.
struct Questions {
  std::vector<std::pair<Url, bool>> open;  // true: an address of --join
  std::set<Url> asked{};
  bootstrap::Survey survey{};
};

struct Process {
  bootstrap::ProcessId id;
  Instant begun;
  std::optional<bootstrap::Founder> founder{};
  std::optional<join::Joiner> joiner{};
  join::Step step{};
  ClusterId chosen{};  // gave the last list
  bootstrap::Waiting waiting{};
  Running::Phase phase = Running::Phase::claiming;
  std::optional<Questions> questions{};
  Instant due{};  // of its next survey or step
  bool is_cleared = false;
  bool is_rejected = false;
  std::set<MemberId> overruled{};
  MemberId leader{};
  std::optional<Instant> leads_since{};
  std::map<MemberId, std::pair<Instant, bool>> heard{};  // of a leader: when, and whether at all
};

struct Host {
  int team = 0;  // the cluster that the operator means
  std::string name;
  Url url;
  bool exists = true;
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
[[nodiscard]] const membership::Member* find(const Data& data, MemberId id);
void remove_member(Data& data, MemberId id);

}  // namespace quorate::sim::mistakes
