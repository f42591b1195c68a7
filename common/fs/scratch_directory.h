// A temporary directory that only its owner can read. The destructor deletes it with its content.
// If the process is killed, the next one that uses the same parent deletes it.
//
//   PARENT/.quorate.scratch.XXXXXX/in-use   locked while the process lives
//   PARENT/.quorate.scratch.XXXXXX/files/   the directory itself
#pragma once

#include <filesystem>
#include <utility>

#include "common/fs/descriptor.h"
#include "common/result.h"

namespace quorate {

class ScratchDirectory {
 public:
  // Calls remove_abandoned() first.
  static Result<ScratchDirectory> create_in(const std::filesystem::path& parent);
  // Deletes the directories that this user's killed processes have left in `parent`.
  static void remove_abandoned(const std::filesystem::path& parent);

  ~ScratchDirectory();
  ScratchDirectory(ScratchDirectory&& other) noexcept
      : path_{std::exchange(other.path_, {})}, lock_{std::move(other.lock_)} {}
  ScratchDirectory& operator=(ScratchDirectory&&) = delete;

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }

 private:
  ScratchDirectory(std::filesystem::path path, Descriptor lock)
      : path_{std::move(path)}, lock_{std::move(lock)} {}

  std::filesystem::path path_;
  Descriptor lock_;
};

}  // namespace quorate
