// One run of a cluster, its clients and its faults, all from one seed. After the faults end, the
// cluster must make progress within a bounded time. The subclasses, RaftSimulation and
// ClusterSimulation, supply the members and the clients' requests.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/member.h"
#include "tests/sim/raft/raft_checker.h"
#include "tests/sim/world.h"

namespace quorate::sim {

// A heartbeat interval.
inline constexpr Time kTick{100'000};

[[nodiscard]] constexpr Time millis(std::int64_t count) {
  return Time{count * 1'000};
}

struct RunOptions {
  std::uint64_t seed = 1;
  std::uint64_t members = 0;     // 0 = the seed decides: 1, 3 or 5
  std::uint64_t steps = 30'000;  // scheduler actions before the faults end
  bool uses_sqlite = false;      // for the backends of whole members
  bool lacks_space = false;      // see space/space_scenario.h
};

struct RunResult {
  std::optional<std::string> failure;
  std::uint64_t trace_hash = 0;
  // Counts of events by name, such as "crashes".
  std::map<std::string, std::uint64_t> counts;
};

class Simulation : private Host {
 public:
  explicit Simulation(const RunOptions& options);
  ~Simulation() override;

  RunResult run();
  // Prints the end of the trace and each member's raft state.
  void print(std::ostream& out) const;

 protected:
  // ---- Implemented by subclasses

  // Draws the subclass's settings for this seed. May add faults.
  virtual void choose(Rng& rng) = 0;
  [[nodiscard]] virtual std::unique_ptr<Member> make_member(
      MemberId id, const std::vector<MemberId>& initial_members) = 0;
  // The settings that choose() has drawn. Null: this simulation has no drills.
  [[nodiscard]] virtual const raft::Config* raft_config() const { return nullptr; }
  virtual bool add_learner(Member& /*leader*/) { return false; }  // false: leaders promote none
  virtual void ask(Member& member) = 0;                           // a client does something
  // Called repeatedly after the faults end. Sends this leader requests that must succeed.
  virtual void demand(Member& leader) = 0;
  [[nodiscard]] virtual bool is_served() const = 0;  // all demanded requests are done

  // ---- For use by subclasses

  // `weight`: the frequency of this fault relative to the others.
  void add_fault(std::uint32_t weight, std::function<void()> happen);
  // A retired member's id may be added again: it then begins with an empty disk.
  void add_member(MemberId id, const std::vector<MemberId>& initial_members);
  void retire(MemberId id);  // switches the member off for good
  [[nodiscard]] Host& host() { return *this; }
  void after(Time delay, std::function<void()> action) {
    world_.scheduler.after(delay, std::move(action));
  }
  [[nodiscard]] Member* any_up();  // a random member; null if that one is down or paused
  [[nodiscard]] bool is_paused(MemberId id) const {
    return places_.at(id).paused_until > world_.scheduler.now();
  }
  [[nodiscard]] MemberId random_member();
  [[nodiscard]] Member* leader();  // of the newest term; null = none
  [[nodiscard]] bool is_healing() const { return is_healing_; }
  // In a mixed cluster, every third member holds its elections as etcd does.
  [[nodiscard]] bool has_failover(MemberId id) const { return !is_mixed_ || id.value() % 3 != 0; }
  [[nodiscard]] MemberId newest_member() const { return newest_member_; }
  void count(const char* what) { ++counts_[what]; }
  [[nodiscard]] World& world() { return world_; }
  [[nodiscard]] RaftChecker& raft() { return raft_; }
  [[nodiscard]] const RaftChecker& raft() const { return raft_; }

 private:
  // A machine as the simulation treats it.
  struct Place {
    std::unique_ptr<Member> member;
    Time paused_until{};
    bool is_retired = false;  // removed from the cluster and switched off
  };
  struct Fault {
    std::uint32_t weight;
    std::function<void()> happen;
  };

  bool send(MemberId from, MemberId to, Network::Copies copies,
            std::function<void(Member&)> arrive) override;

  // simulation.cc
  void set_up();
  void run_steps();
  void heal();
  void demand_progress();
  void retire_non_members(const Member& leads);
  void retire_removed();
  [[nodiscard]] bool is_settled();
  void start(MemberId id);
  void tick(MemberId id);
  void deliver(MemberId to, const std::function<void(Member&)>& arrive);
  void act_as_client();

  class Drills;  // in drills.cc
  void drill();

  // faults.cc
  void choose_character();
  void inject_fault();
  void crash(MemberId id, Time down_for);
  void report_gone(MemberId gone, MemberId to, Time delay_max);
  void forge_evidence();
  void pause_one();
  void partition();
  void cut_one_way();
  void end_partition();
  void slow_disk();
  void retire_unaware();

  RunOptions options_;
  World world_;
  std::map<MemberId, Place> places_;
  std::vector<std::unique_ptr<Member>> replaced_;  // scheduled work still points to them
  RaftChecker raft_;
  std::vector<Fault> faults_;
  Weather weather_;  // from the end of the drills
  Time fault_interval_{};
  Time client_interval_{};
  std::uint64_t client_burst_max_ = 1;
  MemberId newest_member_;
  bool is_mixed_ = false;
  bool is_healing_ = false;
  std::map<std::string, std::uint64_t> counts_;
};

}  // namespace quorate::sim
