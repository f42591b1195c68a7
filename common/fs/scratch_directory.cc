#include "common/fs/scratch_directory.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <string>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/fs/temp_file.h"
#include "common/text/go_text.h"

namespace quorate {
namespace fs = std::filesystem;

namespace {

constexpr const char* kScratchFiles = "files";
// A file, because on NFS the lock of a directory does not reach the other machines.
constexpr const char* kScratchLock = "in-use";

Error no_scratch_in(const fs::path& parent) {
  return {Code::unavailable, "cannot create a directory in " + parent.string() + ": " +
                                 go_errno(errno) + ". Set TMPDIR to another directory"};
}

}  // namespace

// The lock gets its name only once it is held. A directory without that name is never deleted by
// another process: it may still be being made.
Result<ScratchDirectory> ScratchDirectory::create_in(const fs::path& parent) {
  remove_abandoned(parent);
  std::string name = (parent / kScratchPrefix).string() + "XXXXXX";
  if (::mkdtemp(name.data()) == nullptr) return no_scratch_in(parent);
  const fs::path lock = fs::path{name} / kScratchLock;
  const std::string unlocked = lock.string() + ".part";
  ScratchDirectory made{fs::path{name} / kScratchFiles,
                        Descriptor::open(unlocked, O_RDWR | O_CREAT)};
  if (!made.lock_.is_open()) return no_scratch_in(parent);
  const bool is_locked = ::flock(made.lock_.get(), LOCK_EX | LOCK_NB) == 0;
  if (is_locked && ::rename(unlocked.c_str(), lock.c_str()) != 0) return no_scratch_in(parent);
  if (::mkdir(made.path_.c_str(), S_IRWXU) != 0) return no_scratch_in(parent);
  return made;
}

void ScratchDirectory::remove_abandoned(const fs::path& parent) {
  std::error_code error;
  for (fs::directory_iterator it{parent, error}, end; !error && it != end; it.increment(error)) {
    const fs::path& path = it->path();
    struct ::stat status {};
    const bool is_own = path.filename().native().starts_with(kScratchPrefix) &&
                        ::lstat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode) &&
                        status.st_uid == ::geteuid();
    if (!is_own) continue;
    Descriptor lock = Descriptor::open(path / kScratchLock, O_RDWR | O_NOFOLLOW);
    if (!lock.is_open() || ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) continue;
    const ScratchDirectory abandoned{path / kScratchFiles, std::move(lock)};
  }
}

// The lock goes last, so that another process can finish an interrupted removal.
ScratchDirectory::~ScratchDirectory() {
  if (path_.empty()) return;
  std::error_code ignored;
  fs::remove_all(path_, ignored);
  lock_.close();
  fs::remove_all(path_.parent_path(), ignored);
}

}  // namespace quorate
