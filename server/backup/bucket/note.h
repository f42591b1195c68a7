// The notes that members exchange about their uploads. A member also keeps its own in the spool.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "server/backup/bucket/layout.h"

namespace quorate::backup {

// Sorts objects as their names do.
[[nodiscard]] inline std::pair<Index, Clock::Wall> order_of(const Point& end) {
  return {end.index, end.time};
}

// How far the cluster's history in the bucket has come, as far as a member knows.
struct Progress {
  // Grows when earlier knowledge becomes void: with a new history, and after a loss of objects.
  std::uint64_t epoch = 0;
  std::string history{};  // empty: none has begun
  // The bucket has the changes behind `since` up to `end`. An `end` of 0 means none.
  Index since{};
  Index end{};
  Revision revision{};                // at `end`
  Index clean{};                      // the entries behind `end` up to here changed nothing
  std::optional<Stored> snapshot{};   // the newest one
  std::optional<Stored> scheduled{};  // the newest scheduled one
  Index lost_snapshot{};              // the newest one before a loss; it may be archived
  bool is_encrypted = false;          // a member with recipients has known this history
  std::map<std::uint32_t, Index> ends_by_recipients{};  // of the encrypted changes
  // A listing has shown that no encrypted history in the prefix began before this one. A later
  // listing could not tell, because retention deletes the first objects.
  bool may_be_plain = false;

  // True if a snapshot and the changes lead to the newest state in the bucket.
  [[nodiscard]] bool is_whole() const { return snapshot && snapshot->end.index >= since; }
  // True if the keys of these recipients may not decrypt all objects of the newest state.
  [[nodiscard]] bool needs_other_key(std::uint32_t recipients) const;
  [[nodiscard]] bool has_same_epoch(const Progress& other) const;
  [[nodiscard]] bool has_same_snapshot(const Progress& other) const;
  [[nodiscard]] bool has_same_objects(const Progress& other) const;
  // Adds what another member knows.
  void merge(const Progress& other);
  void add(const Stored& object);
};

// A member has met this start of a server in its own cluster, so both had the same entries. That
// holds only up to `last` if the member has restarted since: it may be a copy now (lineage.h).
struct KnownStart {
  StartId start;
  Index last = kNoEnd;
  StartId during{};              // the member's own start at the time
  std::uint32_t recipients = 0;  // of `start`; 0: none, or unknown

  static constexpr Index kNoEnd{UINT64_MAX};
};

// Adds the start. A long list loses its oldest one, but never that of the member itself.
void meet(std::vector<KnownStart>& starts, const KnownStart& met);

// The newest objects that a process has tried to upload. If a machine is reverted with its memory,
// the process keeps the id of its start, but does not know its later objects.
struct Uploads {
  std::vector<std::pair<Index, Clock::Wall>> ends{};  // ascending

  void add(const Stored& object);
  [[nodiscard]] bool may_include(const Stored& object) const;
};

// A member's name and peer URLs.
struct Machine {
  std::string effective{};
  std::string configured{};  // without the host's own name and address; empty up to release 0.3
};

struct Note {
  using Duration = std::chrono::milliseconds;

  std::string place{};  // the cluster and its URL; members with another place upload separately
  MemberId member{};
  StartId start{};
  Index applied{};
  std::optional<Index> spool_since{};  // the member's spool has every entry behind this one
  bool has_leader = false;
  bool is_leader = false;
  bool is_encrypting = false;
  bool is_continuous = false;
  bool is_failing = false;
  bool is_snapshotting = false;
  Progress progress{};
  std::vector<KnownStart> starts{};  // the oldest first
  Machine machine{};                 // only in the spool
  // Release 0.10 reads `verifies` and `tells_uploads`, so a note for a peer sets both.
  bool verifies = false;
  std::optional<Duration> verified_ago{};  // when a listing last verified `progress`
  bool wants_listing = false;              // from the uploader
  bool is_inconsistent = false;            // the member's last listing did not verify `progress`
  std::uint32_t recipients = 0;
  bool tells_uploads = false;
  Uploads uploads{};
  Progress before_gap{};  // only in the spool, and only its indexes and revision (upload_state.h)
};

// A protobuf message. Later releases may add fields.
[[nodiscard]] std::string encode_note(const Note& note);
[[nodiscard]] std::optional<Note> parse_note(std::string_view bytes);

}  // namespace quorate::backup
