#include "ctl/offline/snapshot_status.h"

#include <algorithm>
#include <cerrno>
#include <string_view>
#include <sys/stat.h>
#include <vector>

#include <fmt/format.h>

#include "common/boltfile/file.h"
#include "common/crc32c.h"
#include "common/text/go_text.h"
#include "ctl/offline/snapshot_rows.h"

namespace quorate::ctl::offline {
namespace {

Error corrupt(const Error& found) {
  if (found.code == Code::unavailable) return found;  // a failed read
  return {Code::data_loss,
          "snapshot file integrity check failed. 1 errors found.\n" + found.message};
}

// Counts the keys whose last change is a put. Two independent hashes with 96 bits in all stand for
// a key, because copies are slow.
class KeyCount {
 public:
  void add(const KeyChange& change) {
    marks_.push_back(
        {std::hash<std::string_view>{}(change.key), crc32c(0, change.key), change.is_deletion});
  }

  [[nodiscard]] std::uint64_t finish() {
    const auto is_less = [](const Mark& a, const Mark& b) {
      return a.hash != b.hash ? a.hash < b.hash : a.crc < b.crc;
    };
    std::stable_sort(marks_.begin(), marks_.end(), is_less);
    std::uint64_t keys = 0;
    for (std::size_t i = 0; i < marks_.size(); ++i) {
      const bool is_last = i + 1 == marks_.size() || is_less(marks_[i], marks_[i + 1]);
      if (is_last && !marks_[i].is_deletion) ++keys;
    }
    return keys;
  }

 private:
  struct Mark {
    std::uint64_t hash;
    std::uint32_t crc;
    bool is_deletion;
  };
  std::vector<Mark> marks_;
};

// Clusters before 3.6 do not write the storage version. etcd has it in `meta`, Quorate in
// `cluster`.
Result<std::string> storage_version(const boltfile::File& file) {
  for (const char* name : {"meta", "cluster"}) {
    const auto bucket = file.bucket(name);
    if (!bucket) return bucket.error();
    if (!*bucket) continue;
    const auto version = (*bucket)->find("storageVersion");
    if (!version) return version.error();
    if (*version) return **version;
  }
  return std::string{};
}

}  // namespace

Result<SnapshotStatus> snapshot_status(const std::string& path) {
  struct stat found {};
  if (::stat(path.c_str(), &found) != 0) {
    return Error{Code::not_found, fmt::format("stat {}: {}", path, go_errno(errno))};
  }
  const auto file = boltfile::File::open(path);
  if (!file) return file.error();
  SnapshotStatus status;
  KeyCount keys;
  const auto digest =
      file->digest([&](std::string_view bucket, const boltfile::Pair& pair) -> Status {
        if (bucket != "key") return {};
        const auto change = parse_change(pair);
        if (!change) return change.error();
        status.revision = change->revision;
        keys.add(*change);
        return {};
      });
  if (!digest) return corrupt(digest.error());
  status.hash = digest->crc;
  status.bytes = file->database_bytes();
  status.keys = keys.finish();
  auto version = storage_version(*file);
  if (!version) return corrupt(version.error());
  status.version = std::move(*version);
  return status;
}

}  // namespace quorate::ctl::offline
