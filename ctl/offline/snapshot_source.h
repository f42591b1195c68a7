// The argument of the commands that read a snapshot. Every kind of source becomes a plain file.
#pragma once

#include <cstdint>
#include <filesystem>
#include <future>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/boltfile/file.h"
#include "common/fs/temp_file.h"
#include "common/result.h"
#include "ctl/offline/snapshot_facts.h"
#include "ctl/offline/unpack.h"
#include "ctl/shell/flag_set.h"

namespace quorate::ctl::offline {

enum class SourceKind : std::uint8_t {
  file,            // also when nothing is there: opening it reports that
  packed_file,     // compressed or encrypted
  standard_input,  // "-"; it may be packed, and so may a pipe
  pipe,
  member_directory,  // of Quorate or of etcd
  backup_directory,  // of --backup-dir
  copied_prefix,     // of --backup-url, on a disk
  other_directory,
  url,  // an object, or a folder of a bucket
};

[[nodiscard]] SourceKind source_kind(const std::string& argument);
// True for a --backup-dir, and for a bucket's folder or its copy. Asks the store about a URL.
[[nodiscard]] Result<bool> is_folder_of_backups(const std::string& argument);

// For a folder of backups: true if it has the layout of --backup-url.
[[nodiscard]] bool has_bucket_layout(const std::string& argument);

// True for a Quorate member's database, or a copy of it.
[[nodiscard]] bool is_sqlite_file(const std::string& path);

struct SourceOptions {
  bool skips_hash_check = false;
  // A copy of a member's database needs no --skip-hash-check if it passes the backend's own checks.
  bool accepts_intact_backend = false;
  std::string wal_dir;  // the --wal-dir of a stopped member
  // The preferred directory of temp_directory().
  std::filesystem::path scratch;
  std::vector<std::string> identity_files;
  mutable std::optional<std::vector<pack::Identity>> read_identities;

  // Reads `identity_files` only once, because they may be pipes.
  [[nodiscard]] Result<std::vector<pack::Identity>> identities() const;
  [[nodiscard]] std::filesystem::path scratch_directory() const;
  // The flags for all but `scratch`. The options must outlive the flags.
  void add_to(FlagSet& flags);
};

class SnapshotSource {
 public:
  // If the source is not a plain file, copies all of it into a temporary file. Fails if the content
  // is empty, truncated or not a snapshot.
  static Result<SnapshotSource> open(const std::string& argument, const SourceOptions& options);

  // For messages.
  [[nodiscard]] const std::string& name() const { return name_; }
  // The path of the plain file. Valid as long as this object lives.
  [[nodiscard]] const std::string& path() const { return path_; }
  // What the source may lack, if it is a backend that was read without its WAL.
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }
  [[nodiscard]] bool is_encrypted() const { return is_encrypted_; }
  // Of the Raft log, if the source is a data directory.
  [[nodiscard]] std::optional<LastEntry> last_entry() const { return last_entry_; }
  // The error with name() in the place of path().
  [[nodiscard]] Error named(Error error) const;

  // Fails if the hash at the end of the file is wrong or was cut off. The database of an etcd
  // member has no hash, and passes.
  Status check_hash() const;
  // The same on another thread, unless the options skip it. This object must outlive the result.
  [[nodiscard]] std::future<Status> check_hash_meanwhile(const SourceOptions& options) const;

 private:
  explicit SnapshotSource(const std::string& argument) : name_{argument}, path_{argument} {}
  Status create_file(const std::filesystem::path& directory);
  Status append(std::string_view bytes);
  Status fill_from(Produce produce, const SourceOptions& options);
  Status fill_from_file(const SourceOptions& options);
  Status fill_from_object(const SourceOptions& options);
  Status fill(SourceKind kind, const SourceOptions& options);
  Status fill_from_member(const SourceOptions& options);
  Status fill_from_backend(const std::string& backend, const SourceOptions& options);

  std::string name_;
  std::string path_;
  TempFile temporary_;
  std::vector<std::string> warnings_;
  std::optional<LastEntry> last_entry_;
  bool is_encrypted_ = false;
};

// Opens the source for reading its keys, and checks its hash unless the options say otherwise.
Result<boltfile::File> open_checked(const std::string& argument, const SourceOptions& options);

}  // namespace quorate::ctl::offline
