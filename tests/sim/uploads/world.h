// A cluster that uploads its backups, with faults. Raft is reduced to its effect: while a majority
// is connected, there is a leader, and the connected members apply what it commits.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/sim/uploads/bucket.h"
#include "tests/sim/uploads/host.h"

namespace quorate::sim::uploads {

struct Counts {
  std::uint64_t losses = 0;
  std::uint64_t gaps = 0;
  std::uint64_t histories = 0;  // beyond the first of each run
  std::uint64_t checked_ages = 0;
};

class World {
 public:
  World(std::uint64_t seed, bool traces, Counts& counts);
  // Throws sim::Failure.
  void run();

  // For the hosts.
  [[nodiscard]] Time up_to(Time longest);
  [[nodiscard]] bool loses_message() { return is_lossy_ && rng.chance(1, 10); }
  [[nodiscard]] Index last_index() const { return Index{entries_.size()}; }
  [[nodiscard]] bool is_change(Index index) const;
  [[nodiscard]] Revision revision_at(Index index) const;
  [[nodiscard]] Log log_of(MemberId member);
  void check_retention(const std::string& history, Index before, Clock::Steady listed) const;

  Scheduler scheduler;
  Rng rng;
  Bucket bucket{scheduler};
  backup::UploadPolicy policy;
  std::vector<std::unique_ptr<Host>> hosts;
  Host* leader = nullptr;
  std::uint64_t spool_entries_max = 0;
  Time disk_time_max{};
  Time request_time_max{};
  Time listing_time{};    // on top of that
  bool may_crash = true;  // if not, the hosts skip saving their notes

 private:
  struct Entry {
    Time committed;
    Revision revision;
  };

  void trace(const std::string& line) const;
  void replicate();
  void run_for(Time duration);
  // Runs until the condition holds, and fails with `what` if that takes too long.
  void await(Time longest, const char* what, const std::function<bool()>& holds);
  Host& any_host() { return *hosts[rng.below(hosts.size())]; }
  void inject_fault();
  void restart_all();
  void heal();
  void run_faults();
  void run_firewalled_uploader();
  void run_slow_listings();
  void run_idle_hours();

  // checks.cc
  void check_age(const Host& host);
  void check_histories() const;
  [[nodiscard]] bool has_caught_up() const;
  // The last entry that changed something and was committed before `time`.
  [[nodiscard]] Index last_change_before(Time time) const;
  [[nodiscard]] bool may_be_unnoticed(Time deleted, Time claimed, Time slack) const;

  bool traces_;
  Counts& counts_;
  std::vector<Entry> entries_;  // from index 1
  bool is_writing_ = true;
  bool is_lossy_ = false;
  Time skew_max_{};
  Time calm_since_{};  // clients have written since, and the only faults were lost objects
  bool may_split_ = false;
  Time all_connected_at_{};
};

}  // namespace quorate::sim::uploads
