#include "server/datadir/snapshot/snapshot_file.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <utility>

#include "common/boltfile/trailer.h"
#include "common/ensure.h"
#include "common/error_cause.h"
#include "common/fs/held_directory.h"
#include "common/fs/read_buffer.h"
#include "common/text/go_text.h"

namespace quorate::datadir {
namespace {

constexpr std::size_t kChunkBytes = 128 * 1024;  // stays in the CPU's cache

Error unreadable(const char* what, const std::filesystem::path& path) {
  const Code code = errno == ENOENT ? Code::not_found : Code::unavailable;
  return {code, std::string{what} + " " + path.string() + ": " + go_errno(errno)};
}

Error changed(const std::filesystem::path& path) {
  return {Code::aborted, path.string() + " was changed while it was read"};
}

// "[67 116 ...]", as Go prints bytes.
std::string go_bytes(const boltfile::Sha256::Digest& bytes) {
  std::string text = "[";
  for (const unsigned char byte : bytes) {
    if (text.size() > 1) text += ' ';
    text += std::to_string(byte);
  }
  return text + ']';
}

}  // namespace

Result<SnapshotFile> SnapshotFile::open(const std::filesystem::path& path, HashCheck check) {
  Descriptor descriptor = Descriptor::open(path, O_RDONLY);
  if (!descriptor.is_open()) return unreadable("open", path);
  SnapshotFile out{path, std::move(descriptor)};
  if (const Status looked = out.look(); !looked) return looked.error();
  if (const Status locked = out.lock(); !locked) return locked.error();
  if (check == HashCheck::on && !boltfile::has_trailer(out.seen_.bytes)) {
    return caused_by(ErrorCause::snapshot_hash, Code::data_loss,
                     "snapshot missing hash but --skip-hash-check=false");
  }
  auto file = boltfile::File::open(path);
  if (!file && file.error().code != Code::data_loss) return file.error();
  if (!file) {
    // If the file is corrupt, a wrong hash is the more useful error.
    const Status sound = check == HashCheck::on ? out.check_hash() : Status{};
    if (!sound) return sound.error();
    return Error{file.error().code,
                 path.string() + " is not an etcd snapshot: " + file.error().message};
  }
  out.file_ = std::move(*file);
  return out;
}

std::optional<SnapshotFile::Seen> SnapshotFile::see(const std::filesystem::path& path) {
  struct stat status {};
  if (held::stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return std::nullopt;
  return Seen{status.st_dev, status.st_ino, static_cast<std::uint64_t>(status.st_size),
              status.st_mtim.tv_sec, status.st_mtim.tv_nsec};
}

Status SnapshotFile::look() {
  const auto seen = see(path_);
  if (!seen) return Error{Code::invalid_argument, path_.string() + " is not a regular file"};
  seen_ = *seen;
  if (seen_.bytes >= boltfile::kTrailerBytes) return {};
  return Error{Code::data_loss, "seek " + path_.string() + ": invalid argument"};
}

// A running etcd has its database locked, and writes to it.
Status SnapshotFile::lock() const {
  if (::flock(descriptor_.get(), LOCK_SH | LOCK_NB) == 0 || errno != EWOULDBLOCK) return {};
  return Error{Code::failed_precondition,
               path_.string() +
                   " is in use by a running etcd: stop it first, or take a snapshot "
                   "of it with `snapshot save`"};
}

// Fills `into`. Requires: the range lies within the size that look() saw.
Status SnapshotFile::read(std::uint64_t offset, std::span<char> into) const {
  ENSURE(offset + into.size() <= seen_.bytes);
  const auto size = read_all_at(descriptor_.get(), offset, into);
  if (!size) return unreadable("read", path_);
  return *size == into.size() ? Status{} : changed(path_);
}

Status SnapshotFile::check_hash(const std::stop_token& stop) const {
  ENSURE(seen_.bytes >= boltfile::kTrailerBytes);
  const std::uint64_t body = seen_.bytes - boltfile::kTrailerBytes;
  ReadBuffer space(kChunkBytes);
  boltfile::Sha256 hash;
  for (std::uint64_t at = 0; at < body;) {
    if (stop.stop_requested()) return Error{Code::cancelled, "stopped"};
    const std::span chunk{space.data(), std::min(space.size(), body - at)};
    if (const Status done = read(at, chunk); !done) return done;
    hash.add({chunk.data(), chunk.size()});
    at += chunk.size();
  }
  boltfile::Sha256::Digest stored;
  const std::span trailer{reinterpret_cast<char*>(stored.data()), stored.size()};
  if (const Status done = read(body, trailer); !done) return done;
  const auto computed = hash.finish();
  if (stored == computed) return {};
  if (const Status unchanged = check_unchanged(); !unchanged) return unchanged;
  return caused_by(ErrorCause::snapshot_hash, Code::data_loss,
                   "expected sha256 " + go_bytes(stored) + ", got " + go_bytes(computed));
}

bool SnapshotFile::has_hash() const {
  return boltfile::has_trailer(seen_.bytes);
}

Status SnapshotFile::check_unchanged() const {
  return see(path_) == seen_ ? Status{} : changed(path_);
}

}  // namespace quorate::datadir
