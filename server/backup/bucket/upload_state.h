// What a member has observed of the bucket, its spool and its peers. Pure.
//
// The members share a Progress (note.h), which holds their claims: the objects whose uploads the
// bucket has acknowledged. Claims count only while a recent listing confirms them.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "server/backup/bucket/review.h"
#include "server/backup/bucket/spool_state.h"
#include "server/backup/bucket/timeline.h"

namespace quorate::backup {

// The time from one listing to the next, and the time for which a listing counts as evidence.
inline constexpr std::chrono::seconds kBusyListInterval{45};
inline constexpr std::chrono::seconds kBusyEvidenceLife{60};
inline constexpr std::chrono::minutes kIdleListInterval{60};
inline constexpr std::chrono::minutes kIdleEvidenceLife{61};

struct UploadPolicy {
  std::string url;
  std::string place;    // note.h
  std::string machine;  // note.h
  MemberId member;
  StartId start;
  std::uint32_t recipients = 0;  // their checksum; 0 without encryption
  bool is_continuous = false;
  bool is_forced = false;  // --force-new-cluster
  std::chrono::nanoseconds interval{};
  Retention retention;
};

struct MemberState {
  Index applied{};
  Index committed{};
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
  std::chrono::nanoseconds usual_time{};
  std::string error{};  // of the last attempt
  int failure_count = 0;
  Clock::Steady retry_at{};

  [[nodiscard]] bool is_ready(Clock::Steady now) const { return !began && now >= retry_at; }
  [[nodiscard]] bool is_stalled(Clock::Steady now) const;
};

// This member's newest listing in the present epoch.
struct View {
  Review review;
  Clock::Steady began;
  Clock::Steady ended;
  bool is_accepted = false;  // false while no member vouches for some of its objects
  bool is_pruned = false;    // retention has used it
};

// A listing lacked objects. A listing may lag, or race with retention, so it takes a second one.
struct Shortfall {
  Progress claims;  // as they were when the first listing began
  Clock::Steady began;
  Clock::Steady confirm_at;
  bool is_confirmed = false;
};

struct UploadState {
  UploadPolicy policy;
  Clock::Steady now{};
  Clock::Wall wall{};
  MemberState member{};

  // The bucket.
  Progress progress{};
  // Each claimed object was in a listing that began at this time or later, or was uploaded since.
  std::optional<Clock::Steady> confirmed_at{};
  std::optional<Clock::Steady> written_at{};  // the first write since `confirmed_at`
  std::optional<View> view{};
  std::optional<Shortfall> shortfall{};
  bool has_listed = false;

  // The spool.
  SpoolState spool{};
  std::string spool_error{};
  bool is_history_saved = false;  // or the disk has refused the note
  // Since when this member is the uploader, although its spool does not continue the changes.
  std::optional<Clock::Steady> stranded_since{};

  // The peers.
  std::vector<Witness> witnesses{};  // the oldest first
  std::vector<Note> peers{};         // the responses of the last round
  // Since when this member has had a leader, and each round has lacked a response.
  std::optional<Clock::Steady> incomplete_since{};
  bool is_listing_wanted = false;    // by a peer
  bool is_disputed_by_peer = false;  // since this member's last listing
  Index peers_applied{};             // the highest one
  bool is_informed = false;          // a round has ended since this member found its leader
  Timeline timeline{};

  // The work.
  Job listing{};
  Job changes{};
  Job snapshots{};
  Clock::Steady changes_at{};  // the earliest time for the next ones
  Clock::Steady snapshot_at{};
  std::optional<Clock::Steady> uploaded_snapshot_at{};  // until retention has run
  Clock::Steady retention_at{};

  // True if the history is encrypted, and this member has no recipients.
  [[nodiscard]] bool is_barred() const { return progress.is_encrypted && policy.recipients == 0; }
  // True if this member's last listing did not confirm the claims.
  [[nodiscard]] bool is_in_dispute() const { return shortfall || (view && !view->is_accepted); }
  // True if the claims need a new listing, after the interval that applies.
  [[nodiscard]] bool is_evidence_old() const;
  [[nodiscard]] Note note() const;
};

struct Restorable {
  Revision revision;
  Clock::Steady at;  // the cluster was last known to be in this state
};

// The newest state that the bucket restores. Nothing if there is none, or if that is unknown.
[[nodiscard]] std::optional<Restorable> restorable(const UploadState& state);

}  // namespace quorate::backup
