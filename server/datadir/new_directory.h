// A data directory that appears whole or not at all: built beside its place, then renamed.
//
//   what is to be made              built as
//   DIR, if it is missing           DIR.quorate.part
//   DIR/member, if DIR is there     DIR/member.quorate.part
//   the --wal-dir WAL, if it lies in neither of those:
//     if it is missing              WAL.quorate.part
//     if it is there                WAL/log.quorate.part
//
// Only we use that ending, so only such names are ever deleted. The data directory comes first, and
// with it all is decided. If a crash keeps the log from following, the next start of the server
// moves it (move_late_log).
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "common/result.h"
#include "server/datadir/directory_lock.h"
#include "server/datadir/file_owner.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

inline constexpr std::string_view kUnfinishedEnding = ".quorate.part";
// A temporary directory has this and six random characters as its name.
inline constexpr std::string_view kScratchPrefix = ".quorate.scratch.";

// Makes this directory and what is missing above it. They outlast a power cut once this returns.
Status make_with_parents(const std::filesystem::path& dir);

// True if the path is the directory or lies in it, however the two are spelled.
[[nodiscard]] bool lies_in(const std::filesystem::path& path, const std::filesystem::path& dir);

class NewDirectory {
 public:
  // The directories must be missing or hold no data: lost+found and a LOCK may be there. The errors
  // have etcd's texts: `data-dir "d" not empty or could not be read`, `wal-dir "w" exists`.
  static Status check(const Layout& place);
  // Checks the place, and removes what an earlier process left unfinished.
  static Result<std::unique_ptr<NewDirectory>> begin(const Layout& place);
  ~NewDirectory();  // removes everything unless it was finished
  NewDirectory(const NewDirectory&) = delete;
  NewDirectory& operator=(const NewDirectory&) = delete;

  // Where to write the files meanwhile. `member` is there, the log's directory is not.
  [[nodiscard]] const Layout& parts() const { return parts_; }
  // The user who gets the files, if that is not the user of this process.
  [[nodiscard]] const std::optional<FileOwner>& owner() const { return owner_; }
  // Requires: the content of the files is durable.
  Status finish();
  // After finish(): an error if the file system did not let the owner have the files.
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
  std::filesystem::path part_;   // what is renamed
  std::filesystem::path whole_;  // to this
  bool has_log_apart_ = false;   // the log does not move with part_
  int lock_ = -1;                // on part_
  bool is_finished_ = false;
};

// Moves the log of a restored directory to its place if a crash has prevented that.
// Requires: the caller holds the directory's lock.
Status move_late_log(const Layout& place);

}  // namespace quorate::datadir
