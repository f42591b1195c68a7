// Two clusters side by side, and an operator who makes mistakes. The machines run production's
// decision, Bootstrapper, Joiner and rule for promotions. Elections are a model: a member leads
// while a majority of its voters responds at their addresses. Its followers take its entries and
// confirm reads through production's Raft, and copy its list of members.
//
// Both clusters have the same names for their machines, and differ in their token and --join. Green
// has three voters. Blue has one of the layouts below, and may have read replicas.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/rng.h"
#include "tests/sim/mistakes/host.h"
#include "tests/unit/common/fake_clock.h"

namespace quorate::sim::mistakes {

// How often each thing has happened, in all runs.
using Counts = std::map<std::string, std::uint64_t>;

enum class Layout : std::uint8_t {
  voters,      // three to five, with --bootstrap-expect
  sole_voter,  // with a standby. Without --join, it comes back empty with its old ids.
  grown,       // three to five voters. The first has no --join, and the others have joined it.
  older,       // three voters of etcd, which the operator upgrades in turn
};

class World {
 public:
  World(std::uint64_t seed, bool traces, Counts& counts);
  // Mistakes first; then the operator follows the machines' advice. Throws std::runtime_error if a
  // rule is broken.
  void run();

 private:
  // ---- operator.cc
  void add_team(int team);
  void make_mistake();
  void take_over();
  void roll_back_voters();
  void repair(Host& host);
  void upgrade(Host& host);
  void force(Host& host, const std::string& what);
  void restore(Host& host);
  void clone(const Host& original);
  void add_absent_learner();
  void stop(Host& host, std::chrono::seconds pause, const std::string& what);
  void mend_network();
  void mend(int team);
  [[nodiscard]] bool mend_flags();
  void settle();
  void pass(std::chrono::seconds time);
  [[nodiscard]] Host& any_host(int team);

  // ---- host.cc
  void advance(Host& host);
  void boot(Host& host);
  [[nodiscard]] std::optional<bootstrap::Probe> probe(Host& host, std::vector<Url> also);
  void read(Host& host, const Url& url, bool is_listed);
  void found(Host& host);
  void found_as_listed(Host& host);
  void begin_joining(Host& host);
  void join(Host& host);
  void take_step(Host& host, Host* leader);
  void decide(Host& host);
  void start(Host& host);
  void end(Host& host, const std::string& why);
  [[nodiscard]] bootstrap::Self self_of(const Host& host) const;
  [[nodiscard]] Running report_of(const Host& host) const;
  [[nodiscard]] std::vector<Url> join_of(const Host& host) const;
  [[nodiscard]] Host* at(const std::string& url, const Host& from);

  // ---- raft.cc
  void run_raft();
  [[nodiscard]] std::vector<Host*> reached_by(const Host& member);
  [[nodiscard]] bool is_elected(Host& host, const std::vector<Host*>& reached);
  void lead(Host& leader, std::vector<Host*> followers);
  void publish(Host& leader, Host& host);
  void promote_if_due(Host& leader, membership::Member& learner);
  void notice_rejection(Host& host);
  [[nodiscard]] bool is_misaddressed(const Host& leader, const Host& host) const;
  void send_misaddressed(const Host& leader);
  void remove_member(Data& data, MemberId id);
  [[nodiscard]] membership::Contacts contacts_of(const Host& leader) const;

  // ---- replication.cc
  void append(Data& data);
  [[nodiscard]] bool replicate(Host& leader, Host& host);
  [[nodiscard]] bool send_entries(Host& leader, Host& host, Match& match);
  std::vector<raft::Message> step(Host& host, const raft::Event& event);
  void halt(Host& host, const std::string& why);
  void miss_leader(Host& host);
  void read_at(Host& host);

  // ---- checks.cc
  void check_read(const Host& host);
  void check_start(const Host& host);
  void check_end(const Host& host);
  void check_change(const Host& machine, const Host& leader) const;
  void check_removal(const Host& machine, Host& leader, MemberId member);
  void check_calm();
  [[nodiscard]] bool may_stay_split(const std::vector<Host*>& leading) const;
  [[nodiscard]] int spare_voters(const Host& leader);
  [[nodiscard]] std::vector<Host*> leaders(int team);
  [[nodiscard]] bool is_well(int team);
  void trace(const Host& host, const std::string& event) const;

  Rng rng_;
  bool traces_;
  Counts& counts_;
  FakeClock clock_;
  Layout layout_ = Layout::voters;
  bool has_login_ = false;  // an older release then lists its members only at its peer port
  std::vector<Host> hosts_;
  std::map<int, Url> stale_;  // for a team, an address in its --join that leads to the other team
  std::optional<std::pair<Host*, Host*>> swapped_;
  bool has_green_suffered_ = false;         // its address was swapped before it had its cluster
  Instant network_healthy_since_{};         // no partition and no swap since then; max() during one
  std::map<int, Instant> rival_worked_at_;  // when a team last had two leaders
};

[[nodiscard]] std::string token_of(int team);
void insist(bool is_so, const std::string& otherwise);

}  // namespace quorate::sim::mistakes
