// Ties a path to the directory that it names now, as chdir(2) does for relative paths. While the
// object lives, paths below it lead into that directory, even after an operator has moved it away
// and put another in its place. The paths keep their text, so messages can name them.
//
// Descriptor::open, PosixDisk, disk_space, the backend's SQLite files and the functions here follow
// it. std::filesystem and plain system calls do not. A path counts by its text: build it from the
// held one. Thread: any thread.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <sys/stat.h>

#include "common/result.h"

namespace quorate {

class HeldDirectory {
 public:
  // A descriptor does not help if somebody replaces the directory's content. `marker` names an
  // entry that stays for as long as the content does. Once that is gone or replaced, the next use
  // of the directory stops the process. A marker that is missing now does not count.
  static Result<std::unique_ptr<HeldDirectory>> hold(const std::filesystem::path& path,
                                                     const char* marker);
  ~HeldDirectory();
  HeldDirectory(const HeldDirectory&) = delete;
  HeldDirectory& operator=(const HeldDirectory&) = delete;

  struct State;

 private:
  HeldDirectory() = default;

  std::shared_ptr<const State> state_;  // shared with the calls that are under way
};

// A path as the arguments of openat(2) and its like.
class PathAt {
 public:
  explicit PathAt(std::string_view path);

  [[nodiscard]] bool is_held() const { return held_ != nullptr; }
  [[nodiscard]] int directory() const;
  [[nodiscard]] const char* name() const { return name_.c_str(); }

 private:
  std::shared_ptr<const HeldDirectory::State> held_;  // keeps the descriptor open
  std::string name_;
};

// Like the system calls of the same names. If root creates something in a held directory of another
// user, that user owns it. So one run as root does not keep a service from its files.
namespace held {

int open(const char* path, int flags, mode_t mode);
int stat(const char* path, struct ::stat* status);
int mkdir(const char* path, mode_t mode);
int rename(const char* from, const char* to);
int unlink(const char* path);
int rmdir(const char* path);

// Both are false after any error, whose cause stays in errno.
[[nodiscard]] bool exists(const std::filesystem::path& path);
[[nodiscard]] bool is_directory(const std::filesystem::path& path);
// True if other processes find nothing at this path, or something else than this one does.
[[nodiscard]] bool has_moved(const std::filesystem::path& path);

}  // namespace held
}  // namespace quorate
