// The state of an UploadNode (upload_node.h). Pure.
//
// The members share a Progress (note.h): the objects whose uploads the bucket has acknowledged.
// Those count for the backup's age only while a recent listing verifies them.
#pragma once

#include <chrono>

#include "server/backup/bucket/review.h"
#include "server/backup/bucket/spool.h"
#include "server/backup/bucket/timeline.h"

namespace quorate::backup {

// Ticks come about once a second, and a step follows a tick. So changes go up every 4 seconds.
inline constexpr std::chrono::milliseconds kChangesInterval{3800};
// The time from one listing to the next, while the log grows and while it does not.
inline constexpr std::chrono::seconds kBusyListInterval{45};
inline constexpr std::chrono::minutes kIdleListInterval{60};
// After a longer time without a tick or a round, what this member knows of its peers is void.
inline constexpr std::chrono::seconds kPauseMax{4};

struct UploadPolicy {
  std::string url;
  std::string place;  // note.h
  Machine machine;
  MemberId member;
  StartId start;
  std::uint32_t recipients = 0;  // their checksum; 0 without encryption
  bool is_continuous = false;
  bool is_forced = false;  // --force-new-cluster
  std::chrono::nanoseconds interval{};
  Retention retention;
};

// The clocks and the member, at the moment of an event or a question.
struct Observation {
  Clock::Steady now{};
  Clock::Wall wall{};
  Index applied{};
  Index committed{};
  Index last_index{};
  Revision revision{};
  // A member that does not serve yet may hold nothing, or a history that is not the cluster's.
  bool is_serving = false;
  bool has_leader = false;  // and serves
  bool is_leader = false;
  bool is_corrupt = false;
  std::string spool_error{};  // why the changes do not reach the spool
};

// A kind of request to the bucket. One of each kind runs at a time.
struct Job {
  std::optional<Clock::Steady> began{};  // nothing: it does not run
  std::string history{};                 // in which it began
  Clock::Steady next_at{};               // the earliest time for the next one
  std::chrono::nanoseconds usual_time{};
  std::optional<Clock::Steady> works_since{};  // nothing: the last attempt failed, or none was made
  std::string error{};
  int failure_count = 0;  // in a row

  [[nodiscard]] bool is_ready(Clock::Steady now) const { return !began && now >= next_at; }
};

// One listing, compared with the progress.
struct Check {
  Progress expected;
  Clock::Steady began;
  std::optional<Clock::Steady> verifies_at;  // the progress, if the listing is complete
  std::optional<Clock::Steady> ended{};
  Review review{};
  bool is_pruned = false;  // retention has used it
};

enum class Phase : std::uint8_t {
  unlisted,
  no_history,
  diverged,    // the history has objects that this cluster did not write
  consistent,  // the history has all expected objects
  incomplete,  // it lacks some; but a listing may lag, or race with retention
  lost,        // a second listing lacked them too
};

struct UploadState {
  UploadPolicy policy;
  Observation seen;
  Clock::Steady ticked_at{};
  Timeline timeline{};
  bool is_stopping = false;

  // What this member tells its peers. The spool keeps the first two.
  Progress progress{};
  std::vector<KnownStart> starts{};
  Uploads uploads{};
  // Each object of `progress` was in a listing that began then or later, or was uploaded since.
  std::optional<Clock::Steady> verified_at{};

  struct Bucket {
    Phase phase = Phase::unlisted;
    std::optional<Check> check{};   // has led to the phase
    std::optional<Check> next{};    // runs, or waits for a round
    Index checked_end{};            // a member has checked the writers of the changes up to here
    Clock::Steady recheck_at{};     // of an incomplete listing
    int loss_count = 0;             // since a whole history last passed its first check
    Clock::Wall pruned_for{};       // the newest snapshot at the last run of retention
    bool lacks_encryption = false;  // which an earlier history in the prefix has
  } bucket{};

  struct Spool {
    SpoolState state{};
    std::string error{};
    std::optional<Progress> saving{};  // while a check runs
    bool wants_check = false;
    bool has_epoch = false;     // in its note; or the disk has refused the note
    bool has_leftovers = true;  // of snapshots, perhaps
    // Since when this member is the uploader, although its spool does not continue the changes.
    std::optional<Clock::Steady> gap_since{};
    // Where the bucket's changes ended when another member skipped a gap. The spool keeps the
    // changes from there, until this member has filled the gap. An `end` of 0: there is none.
    Progress before_gap{};
  } spool{};

  struct Peers {
    std::vector<Note> notes{};  // the responses of the last round, or later requests
    std::optional<Clock::Steady> round_began{};
    Clock::Steady round_ended{};
    bool wants_round = false;
    // Since when this member has had a leader, and each round has lacked a response.
    std::optional<Clock::Steady> incomplete_since{};
    bool is_informed = false;  // a round has ended since this member found its leader
  } peers{};

  Job listing{};
  Job changes{};
  Job snapshots{};

  [[nodiscard]] bool lacks_recipients() const;  // although this or an earlier history has some
  [[nodiscard]] bool lacks_objects() const;     // incomplete or lost
  [[nodiscard]] bool is_inconsistent() const;   // that, or diverged
  [[nodiscard]] Index peers_applied() const;
  // True if the wall clock was set since the last event, as after a suspend or a revert.
  [[nodiscard]] bool has_clock_jumped(const Observation& later) const;
  [[nodiscard]] bool has_stopped() const;  // after Stop, nothing is left to wait for
  [[nodiscard]] Note note() const;
  [[nodiscard]] Note note_to_save() const;
  [[nodiscard]] std::vector<Note> all_notes() const;  // the peers' and this member's
  // The starts that this member's changes may name as their writer. The present one is the last.
  [[nodiscard]] std::vector<KnownStart> writers() const;
};

}  // namespace quorate::backup
