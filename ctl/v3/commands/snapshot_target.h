// The destination of `snapshot save`: a file, a pipe or an object, plain or packed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/pack/packer.h"
#include "common/s3/upload.h"
#include "ctl/shell/io/part_file.h"

namespace quorate::ctl::v3 {

struct Packing {
  bool compresses = false;
  std::vector<pack::Recipient> recipients{};  // encryption includes compression
};

// A file or an object appears only with finish().
class SnapshotTarget {
 public:
  // In a folder of a bucket, the snapshot is compressed and named after the time. Call only once.
  Status open(const std::string& argument, Packing packing, std::function<bool()> is_cancelled);

  [[nodiscard]] const std::string& name() const { return name_; }
  // The kinds of backups in the folder of an object; none for a file. Asks the store.
  struct Neighbours {
    bool has_encrypted = false;
    bool has_plain = false;
  };
  [[nodiscard]] Neighbours neighbours();
  // Call before append(). A file or an object that has the name then stays, and name() becomes
  // NAME.stale, at the latest in finish().
  void mark_stale();
  Status append(std::string_view bytes, std::uint64_t whole_bytes);
  Status finish();

 private:
  Status open_object(Packing& packing, std::function<bool()> is_cancelled);
  Status write(std::string_view bytes);
  [[nodiscard]] Status named(const Status& status) const;

  std::string name_;
  std::string folder_;  // of an object: its key up to the last slash
  std::string key_;     // of an object
  bool is_stale_ = false;
  std::optional<PartFile> file_;
  std::optional<s3::Client> client_;
  std::optional<s3::Upload> upload_;
  std::optional<pack::Packer> packer_;
};

}  // namespace quorate::ctl::v3
