// The objects below the prefix of a --backup-url: in the bucket, or in a copy on a disk, as
// `aws s3 sync` and rclone make it. Names are relative to the prefix.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/pack/sink.h"
#include "common/s3/client.h"
#include "common/s3/location.h"
#include "server/backup/restore/catalog.h"

namespace quorate::ctl::offline {

// The newest state in the copied folder of a history, by the names of its files.
[[nodiscard]] Result<backup::Point> end_of_copy(const std::filesystem::path& folder);

// True if the directory has the folder of a history, and is not a --backup-dir. A snapshot makes it
// one only if no such folder reaches its state. Counts only the histories that begin with `id`.
[[nodiscard]] bool is_copy_of_prefix(const std::filesystem::path& directory,
                                     const std::string& id = {});

// Thread: one thread. Other threads use another().
class BackupPrefix {
 public:
  // `argument` is a URL or a directory.
  static Result<BackupPrefix> open(const std::string& argument);
  // The same prefix with a connection of its own.
  [[nodiscard]] BackupPrefix another(s3::Options options) const;

  // Nothing for a copy.
  [[nodiscard]] const std::optional<s3::Location>& location() const { return location_; }
  // The URL or path of an object, or of the prefix itself.
  [[nodiscard]] std::string place_of(const std::string& name = {}) const;

  struct Content {
    std::vector<backup::ForeignFile> files;  // with names as their paths, sorted
    std::vector<std::string> folders;        // each with its slash
  };
  // The objects and folders directly below the prefix.
  [[nodiscard]] Result<Content> top();
  using TakeFile = FunctionRef<void(backup::ForeignFile)>;
  // Calls `take` with the objects at any depth below `folder`, in the order of their names. Stops
  // at about `count_max` of them.
  Status visit(const std::string& folder, TakeFile take, std::size_t count_max = SIZE_MAX);
  // Code::not_found: there is no such object.
  Status read(const std::string& name, const pack::Sink& sink);

 private:
  // With `folders`, the listing is shallow.
  Status list_bucket(const std::string& folder, TakeFile take, std::size_t count_max,
                     std::vector<std::string>* folders);

  std::optional<s3::Location> location_;
  std::unique_ptr<s3::Client> client_;
  std::filesystem::path directory_;
};

}  // namespace quorate::ctl::offline
