// Compares a listing of the bucket with what the members have uploaded. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "server/backup/bucket/decisions.h"

namespace quorate::backup {

// All that the uploader keeps of a listing, which may have many thousands of objects.
struct Review {
  std::vector<Stored> snapshots{};  // also the archived ones
  // The last object of the plan that a restore of the newest state would follow (selection.h).
  std::optional<Stored> newest{};
  std::size_t plan_length = 0;         // in objects of changes
  std::vector<Stored> last_changes{};  // of each writer
  bool is_complete = true;  // the listing has every expected object, and none is archived
  bool has_archived = false;
  std::vector<Stored> unchecked{};  // nobody has checked the writers of these objects
  Progress progress{};              // the expected and the listed objects together
  std::size_t other_histories = 0;  // only in the review of a prefix, before a history has begun
  bool follows_encrypted_history = false;  // unknown to a member with recipients
};

// The index from which review() needs the changes. Those up to `checked_end` are the cluster's own.
[[nodiscard]] Index first_to_list(const Progress& expected, Index checked_end);
// An empty object counts as missing.
[[nodiscard]] Review review(const Progress& expected, Index checked_end, Listing listing);

// True if `other` has an encrypted object that is older than all snapshots in `own`.
[[nodiscard]] bool was_encrypted_before(const Listing& other, const std::vector<Stored>& own);

// True if a copy of this cluster has written to the history, or this cluster is an earlier copy.
// `notes` are those of all members, and newer than the listing.
[[nodiscard]] bool has_diverged(const Review& review, const Progress& progress, Index checked_end,
                                const std::vector<Note>& notes);
// The review's progress, with the recipients of the changes. Their names tell only the writer.
[[nodiscard]] Progress with_recipients(const Review& review, const std::vector<Note>& notes);

// The progress after a loss of objects. The changes go on where they were, and need a new snapshot.
[[nodiscard]] Progress after_loss(Progress progress, const Review& review);

}  // namespace quorate::backup
