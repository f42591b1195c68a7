// Compares a listing of the bucket with what the members claim to have uploaded. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "server/backup/bucket/decisions.h"

namespace quorate::backup {

// All that the uploader keeps of a listing, which may have many thousands of objects.
struct Review {
  std::vector<Stored> snapshots{};
  // The last object of the plan that a restore of the newest state would follow (selection.h).
  std::optional<Stored> newest{};
  std::size_t plan_length = 0;  // in objects of changes
  bool is_complete = true;      // the listing has every object that the claims need
  // Of the objects beyond the claims, the last one of each writer.
  std::vector<Stored> unclaimed{};
  Progress progress{};  // the claims and the listed objects together
  // These two are only in the review of a prefix, before a history has begun.
  std::size_t other_histories = 0;
  bool is_other_history_encrypted = false;  // unknown to a member with recipients
};

// The index from which review() needs the changes. Those up to `trusted` are the cluster's own.
[[nodiscard]] Index first_to_list(const Progress& claims, Index trusted);
// An empty object counts as missing.
[[nodiscard]] Review review(const Progress& claims, Index trusted, Listing listing);

// True if a copy of this cluster has written to the history, or this cluster is an earlier copy.
[[nodiscard]] bool is_foreign(const Review& review, const std::vector<Witness>& witnesses);

// The progress after a loss of objects. The changes go on where they were, and need a new snapshot.
[[nodiscard]] Progress after_loss(const Progress& claims, const Review& review);

}  // namespace quorate::backup
