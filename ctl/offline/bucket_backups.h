// A server's --backup-url, or a copy of it, as a source. A restore downloads one snapshot into a
// temporary directory, and streams the changes. It is otherwise the same as from a --backup-dir.
#pragma once

#include <filesystem>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/pack/age_keys.h"
#include "common/s3/location.h"
#include "ctl/offline/backup_prefix.h"
#include "ctl/offline/bucket_download.h"
#include "server/backup/bucket/selection.h"

namespace quorate::ctl::offline {

// A message that names the prefixes with backups from `location` down. Empty if there are none.
[[nodiscard]] std::string prefixes_with_backups(const s3::Location& location);

// A message that names the prefix, if `place` is the URL or path of a history's folder, or of a
// folder in it. Otherwise empty.
[[nodiscard]] std::string prefix_above(const std::filesystem::path& place);

// For a restore of the newest state of a --backup-dir. Fails if a copy of a bucket within that
// directory reaches further than the plan.
Status check_copies_within(const backup::Catalog& catalog, const backup::Wanted& wanted,
                           const backup::RestorePlan& plan);

class BucketBackups {
 public:
  // Lists all objects. Needs no key of age.
  static Result<BucketBackups> open(const std::string& argument);

  // By the names of the objects. The histories have no segments.
  [[nodiscard]] backup::Catalog catalog() const;
  [[nodiscard]] std::vector<std::vector<backup::Span>> spans() const;  // of each history
  [[nodiscard]] bool is_encrypted() const;                             // any history

  struct Checked {
    std::string refusal;  // empty: each history can be restored
  };
  // Reads all objects. Afterwards the corrupt ones are among the catalog's other files. Also tries
  // the restore of each history, and returns the first refusal.
  Result<Checked> check(const DownloadOptions& options);

  // The result is for `wanted.place`. Downloads the few objects around the wanted time.
  [[nodiscard]] backup::TimePlace place_time(const backup::Wanted& wanted,
                                             const DownloadOptions& options);

  // Calls `read` with a catalog that leads to the wanted state. Only reading reveals a corrupt
  // object, so `read` is then called again with a catalog that passes over the object. A copy of
  // the last catalog stays valid as long as the scratch directory.
  using Read = FunctionRef<Status(const backup::Catalog&)>;
  Status download(const backup::Wanted& wanted, const DownloadOptions& options, Read read);

  // Downloads the history from the last snapshot that `is_before` accepts up to the state `end`, a
  // span at a time and the oldest first. `take` gets the span's catalog like `read` above, and
  // returns the index up to which it needs nothing more. Returns warnings on what was passed over.
  Result<std::vector<std::string>> download_spans(
      FunctionRef<bool(const backup::Point&)> is_before, const backup::Wanted& end,
      const DownloadOptions& options, FunctionRef<Result<Index>(const backup::Catalog&)> take);

 private:
  struct History {
    backup::HistoryFolder folder;
    backup::Listing listing;
    std::optional<backup::Gap> missing_end{};  // as a leftover of an interrupted copy shows
    int relist_count = 0;
  };

  explicit BucketBackups(BackupPrefix prefix) : prefix_{std::move(prefix)} {}
  Status add_history(const backup::HistoryFolder& folder);
  // For a file in the history's folder that is not an object. `last` is the end of the objects.
  void add_stray(const backup::ForeignFile& file, Index last, History& history);
  void add_foreign(backup::ForeignFile file);
  [[nodiscard]] Error no_backups() const;
  Result<History*> choose(const std::string& id);
  // Keeps the snapshot of the newest state in the scratch directory.
  Status read_all(History& history, const DownloadOptions& options);
  Status download_history(History& history, const backup::Wanted& wanted,
                          const DownloadOptions& options, Read read);
  // Both return their downloads, at least the faulty ones.
  Result<std::vector<ObjectDownload>> download_snapshot(const History& history,
                                                        const backup::Stored& snapshot,
                                                        const DownloadOptions& options);
  Result<std::vector<ObjectDownload>> read_selection(const History& history,
                                                     const backup::Selection& selection,
                                                     const backup::Wanted& wanted,
                                                     const DownloadOptions& options, Read read);
  [[nodiscard]] Result<backup::Catalog> catalog_of(const History& history,
                                                   const backup::Selection& selection,
                                                   std::vector<backup::Segment> segments,
                                                   const DownloadOptions& options) const;
  [[nodiscard]] std::string advice_on_rivals(const History& history) const;
  [[nodiscard]] static std::string name_of(const History& history, const backup::Stored& object);
  // Sets the faulty objects aside. Retention may have deleted a missing one since it was listed, so
  // this first lists the history again. True if the listing or the set of faults has changed.
  Result<bool> take_faults(History& history, const std::vector<ObjectDownload>& downloads);
  // Replaces the listing. Passes the files that are not objects to `take_stray`.
  Status list(History& history, BackupPrefix::TakeFile take_stray);
  void set_aside(const History& history, const backup::Stored& object, const std::string& fault);

  BackupPrefix prefix_;
  std::vector<History> histories_;           // those with a snapshot; the oldest first
  std::vector<backup::HistoryEnd> ends_;     // of those, before any object was set aside
  std::vector<backup::SnapshotInfo> other_;  // the objects that were set aside
  std::vector<backup::HistoryEnd> orphans_;  // of the histories without a snapshot
  std::vector<backup::ForeignFile> foreign_;
  std::vector<std::string> warnings_;
  std::string elsewhere_;                  // without histories: a message on where the backups are
  std::optional<backup::Gap> corruption_;  // the newest object that was set aside
};

}  // namespace quorate::ctl::offline
