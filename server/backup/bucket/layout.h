// The format of the backups in a bucket, version 1. Below the prefix of --backup-url, each history
// of a cluster has a folder. All members of the cluster share it.
//
//   v1-<cluster>-<history>/
//     snapshots/<index>-<revision>-<time>-<writer>-<trigger>-<recipients>.db.zst[.age]
//     changes/<index>-<revision>-<time>-<writer>-<after>.changes.zst[.age]
//
//   index, after   log indexes in 16 hexadecimal digits, so that listings come in the log's order
//   revision       decimal; with index and time, the last state in the object
//   time           UTC by the writer's clock: 20260102T150405.000000000Z
//   writer         a start of the uploading server that had these entries (lineage.h), hexadecimal
//   trigger        "schedule" or "gap"
//   recipients     a checksum of the public keys, hexadecimal; 0 without encryption
//
// A snapshot is the same file as in --backup-dir (snapshot_label.h). An object of changes is a
// segment (archive_format.h) with the entries behind `after` up to `index`; objects may overlap.
// Both are compressed with zstd, and then encrypted with age if the name says so.
//
// An object never changes. The server decides by the names alone, because it cannot open its own
// backups, and the names hold no key and no value of the store.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "server/backup/snapshot_label.h"

namespace quorate::backup {

inline constexpr std::uint64_t kBucketVersion = 1;
inline constexpr std::string_view kSnapshotsFolder = "snapshots/";
inline constexpr std::string_view kChangesFolder = "changes/";

struct HistoryFolder {
  ClusterId cluster;
  std::string history;
  std::uint64_t version = kBucketVersion;
};

[[nodiscard]] std::string name_of(const HistoryFolder& folder);  // with its slash
[[nodiscard]] std::optional<HistoryFolder> parse_history_folder(std::string_view name);

// An object in the folder of a history.
struct Stored {
  Point end;
  StartId writer{};
  std::optional<Index> after{};  // nothing: it is a snapshot
  Trigger trigger = Trigger::schedule;
  std::uint32_t recipients = 0;  // of changes: not in the name, and 0 if unknown
  bool is_encrypted = false;
  // These three are not in the name. The age is by the store's clock.
  std::uint64_t bytes = 0;
  Clock::Wall::duration age{};
  bool is_archived = false;  // by its storage class
};

// Begins with kSnapshotsFolder or kChangesFolder.
[[nodiscard]] std::string name_of(const Stored& object);
// Nothing unless name_of() gives this very name.
[[nodiscard]] std::optional<Stored> parse_stored(std::string_view name);
// Sorts before the names of all changes that end at `index` or later, and behind all others.
[[nodiscard]] std::string changes_from(Index index);

}  // namespace quorate::backup
