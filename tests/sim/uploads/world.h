// A cluster that uploads its backups, with faults and operators. Raft is reduced to its effect:
// while a majority is connected, there is a leader, and the connected members apply what it
// commits.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/uploads/bucket.h"
#include "tests/sim/uploads/host.h"

namespace quorate::sim::uploads {

struct Counts {
  std::uint64_t losses = 0;
  std::uint64_t gaps = 0;
  std::uint64_t histories = 0;  // beyond the first of each run
  std::uint64_t requests = 0;
  std::uint64_t checked_ages = 0;
  std::uint64_t checked_moments = 0;
};

class World {
 public:
  struct Entry {
    Time committed;
    Revision revision;
    std::uint64_t content = 0;  // of the store
    Clock::Wall time{};         // by the leader's clock
  };

  World(std::uint64_t seed, bool traces, Counts& counts);
  // Throws sim::Failure.
  void run();

  // For the hosts.
  [[nodiscard]] Time up_to(Time longest);
  [[nodiscard]] bool loses_message() { return is_lossy_ && rng.chance(1, 10); }
  [[nodiscard]] backup::Note transmit(const backup::Note& note) const;
  [[nodiscard]] Index last_index() const { return Index{entries_.size() - 1}; }
  [[nodiscard]] const Entry& entry(Index index) const { return entries_.at(index.value()); }
  [[nodiscard]] bool is_change(Index index) const;
  [[nodiscard]] Log log_of(MemberId member);
  void retain(const backup::UploadActions::Remove& remove, const backup::Retention& retention,
              Time listed);

  Scheduler scheduler;
  Rng rng;
  Bucket bucket{scheduler};
  backup::UploadPolicy policy;  // a host takes it at its start
  std::vector<std::unique_ptr<Host>> hosts;
  Host* leader = nullptr;
  std::vector<std::pair<Index, Index>> gaps;  // all that were skipped, from and to
  std::uint64_t spool_entries_max = 0;
  Time disk_time_max{};
  Time request_time_max{};
  Time listing_time{};    // on top of that
  bool may_crash = true;  // if not, the hosts skip saving their notes

 private:
  void trace(const std::string& line) const;
  void commit(bool is_change);
  void replicate();
  void run_for(Time duration);
  // Runs until the condition holds, and fails with `what` if that takes too long.
  void await(Time longest, const char* what, const std::function<bool()>& holds);
  void await_catch_up();
  Host& any_host() { return *hosts[rng.below(hosts.size())]; }
  [[nodiscard]] std::string history() const { return hosts[0]->state().progress.history; }
  void choose_retention();
  void restart(Host& host);
  void restart_all();
  void lose_objects();
  void inject_fault();
  void heal();
  void run_faults();

  // scenarios.cc
  void run_firewalled_uploader();
  void run_slow_listings();
  void run_idle_hours();
  void run_full_store();
  void run_planned_move();
  void run_key_rotation();
  void run_late_member();
  void run_half_uploaded_catch_up(Host& late);
  void run_skipped_gap();
  void run_replaced_members();
  void run_restart_in_partition();
  void run_revert();

  // checks.cc
  void check_age(const Host& host);
  void check_moment(const backup::UploadState& state, Time latest);
  [[nodiscard]] Index end_of_lost_changes(const backup::Progress& progress) const;
  void check_histories() const;
  [[nodiscard]] bool has_caught_up() const;
  [[nodiscard]] bool restores_last_write(const std::string& history) const;
  [[nodiscard]] bool needs_only_todays_key(const std::string& history) const;
  // The last entry that changed something and was committed before `time`.
  [[nodiscard]] Index last_change_before(Time time) const;
  [[nodiscard]] Index last_change_up_to(Index index) const;
  [[nodiscard]] bool may_be_unnoticed(Time lost, Time moment, Time slack) const;

  bool traces_;
  Counts& counts_;
  std::vector<Entry> entries_;  // from index 0
  bool is_writing_ = true;
  bool is_lossy_ = false;
  bool encodes_notes_ = false;  // that takes time
  Time skew_max_{};
  Time calm_since_{};  // clients have written since, and the only faults were lost objects
  bool may_split_ = false;
  Time all_connected_at_{};
  Time window_begin_{};  // of retention
  Index lost_index_;     // the last index when objects were last lost
  Time has_one_key_since_{};
  std::optional<std::string> abandoned_history_;  // by a revert
};

}  // namespace quorate::sim::uploads
