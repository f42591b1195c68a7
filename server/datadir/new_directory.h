// Creates a data directory atomically: builds it under a temporary name, then renames it.
//
//   target                          built as
//   DIR, if it is missing           DIR.quorate.part
//   DIR/member, if DIR exists       DIR/member.quorate.part
//   the --wal-dir WAL, if it lies in neither of those:
//     if it is missing              WAL.quorate.part
//     if it exists                  WAL/log.quorate.part
//
// Only Quorate uses that suffix, so only such names are ever deleted. The data directory is renamed
// first, and that rename is the commit point. If a crash prevents the WAL's rename, the next start
// of the server moves the WAL (move_late_log).
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "common/fs/descriptor.h"
#include "common/result.h"
#include "server/datadir/directory_lock.h"
#include "server/datadir/file_owner.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

inline constexpr std::string_view kUnfinishedEnding = ".quorate.part";

// True if the path is the directory or lies in it, however the two are spelled.
[[nodiscard]] bool lies_in(const std::filesystem::path& path, const std::filesystem::path& dir);

class NewDirectory {
 public:
  // The directories must be missing or hold no data; lost+found and a LOCK are allowed.
  static Status check(const Layout& place);
  // Calls check(), and removes the unfinished files of an earlier process.
  static Result<std::unique_ptr<NewDirectory>> begin(const Layout& place);
  ~NewDirectory();  // removes everything unless it was finished
  NewDirectory(const NewDirectory&) = delete;
  NewDirectory& operator=(const NewDirectory&) = delete;

  // Where to write the files before finish(). `member` exists; the WAL's directory does not.
  [[nodiscard]] const Layout& parts() const { return parts_; }
  // The user who gets the files, if that is not the user of this process.
  [[nodiscard]] const std::optional<FileOwner>& owner() const { return owner_; }
  // Requires: the content of the files is durable.
  Status finish();
  // After finish(): an error if the files could not be given to owner().
  [[nodiscard]] const Status& ownership() const { return ownership_; }

 private:
  explicit NewDirectory(const Layout& place);
  Status claim();
  Status claim_log();
  Status make_parents_of(const std::filesystem::path& path);
  void give(const std::filesystem::path& path);

  Layout place_;
  Layout parts_;
  DirectoryLock keeps_server_out_;
  std::optional<FileOwner> owner_;
  Status ownership_;
  std::filesystem::path part_;   // the temporary name
  std::filesystem::path whole_;  // the final name
  bool has_log_apart_ = false;   // the WAL does not move with part_
  Descriptor lock_;              // on part_
  bool is_finished_ = false;
};

// Moves the WAL of a restored directory to its final name, if a crash interrupted finish().
// Requires: the caller holds the directory's lock.
Status move_late_log(const Layout& place);

}  // namespace quorate::datadir
