// Brings a snapshot into the bucket. It is packed into the spool first, so that a slow store keeps
// no transaction of the backend open, and so that a failed upload can be repeated. If the spool may
// not keep it (spool.h), it goes straight to the bucket, at the bucket's pace.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/pack/age_keys.h"
#include "server/backup/bucket/bucket_folder.h"

namespace quorate::backup {

struct UploadSettings {
  std::filesystem::path spool;
  std::string backend_path;
  Origin origin;  // with an empty `history`
  std::vector<pack::Recipient> recipients;
  Machine machine;
  bool is_forced = false;  // --force-new-cluster

  [[nodiscard]] std::uint32_t recipients_checksum() const;
};

// Thread: one thread. The referenced arguments must outlive this object.
class SnapshotUpload {
 public:
  SnapshotUpload(const UploadSettings& settings, BucketFolder& bucket, const Clock& clock,
                 const std::atomic<bool>& is_cancelled)
      : settings_{settings}, bucket_{bucket}, clock_{clock}, is_cancelled_{is_cancelled} {}

  // Sends the snapshot of a failed call if `progress` still needs it, and otherwise a new one.
  // Calls `named` before the first request for it. Code::data_loss: the backend cannot be read.
  using Named = FunctionRef<void(const Stored&)>;
  Result<Stored> send(const Progress& progress, Trigger trigger, Named named);
  // Removes all packed snapshots, also those of an earlier process, and aborts their uploads.
  Status discard();

 private:
  struct Packed {
    HistoryFolder folder;
    Stored object;
    std::uint32_t checksum = 0;
  };

  // Passes the packed bytes to `sink`. The object has its name from the first call on.
  Status pack(Packed& packed, FunctionRef<Status(std::string_view)> sink);
  // False if the spool cannot take the snapshot.
  Result<bool> pack_into_spool(Packed& packed);
  Status stream(Packed& packed, Named named);
  [[nodiscard]] bool is_useful(const Packed& packed, const Progress& progress) const;
  Status upload(const Packed& packed);
  [[nodiscard]] std::filesystem::path path_of(const Packed& packed) const;

  const UploadSettings& settings_;
  BucketFolder& bucket_;
  const Clock& clock_;
  const std::atomic<bool>& is_cancelled_;
  std::optional<Packed> packed_;
};

}  // namespace quorate::backup
