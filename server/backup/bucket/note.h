// The notes that members exchange about their uploads. A member also keeps its own in the spool.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "server/backup/bucket/layout.h"

namespace quorate::backup {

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
  bool is_encrypted = false;          // a member with recipients has known this history

  // True if a snapshot and the changes lead to the newest state in the bucket.
  [[nodiscard]] bool is_whole() const { return snapshot && snapshot->end.index >= since; }
  // Adds what another member knows.
  void merge(const Progress& other);
  void add(const Stored& object);
};

// A member has met this start of a server in its own cluster, so both had the same entries. That
// holds only up to `last` if the member has restarted since: it may be a copy now (lineage.h).
struct Witness {
  StartId start;
  Index last = kNoEnd;
  StartId during{};  // the member's own start at the time

  static constexpr Index kNoEnd{UINT64_MAX};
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
  std::vector<Witness> witnesses{};
  std::string machine{};  // only in the spool: the member's name and peer URLs, as in its flags
  // Earlier releases send none of these.
  bool confirms_claims = false;
  std::optional<Duration> confirmed_ago{};  // when a listing last confirmed `progress`
  bool wants_listing = false;               // from the uploader
  bool is_in_dispute = false;               // the member's last listing did not confirm `progress`
};

// A protobuf message. Later releases may add fields.
[[nodiscard]] std::string encode_note(const Note& note);
[[nodiscard]] std::optional<Note> parse_note(std::string_view bytes);

}  // namespace quorate::backup
