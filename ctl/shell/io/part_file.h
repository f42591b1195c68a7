// A file that appears whole or not at all: written as PATH.XXXXXX.quorate.part, renamed when all of
// it is on disk. Each writer has a name of its own. A device, a pipe and standard output are
// written to as they are: a file in place of /dev/null would be a nuisance.
#pragma once

#include <cstdint>
#include <future>
#include <string>
#include <string_view>
#include <utility>

#include "common/result.h"

namespace quorate::ctl {

// Gone with its object unless it was finished.
class PartFile {
 public:
  // "-" is standard output. Deletes what killed writers of this name have left.
  // Readable by us only. Error: "could not open F.part (open F.part: permission denied)".
  static Result<PartFile> create(const std::string& name);
  ~PartFile();
  PartFile(PartFile&& other) noexcept
      : path_{std::move(other.path_)},
        part_{std::move(other.part_)},
        descriptor_{std::exchange(other.descriptor_, -1)},
        size_{other.size_},
        synced_{other.synced_},
        syncing_{std::move(other.syncing_)} {}
  PartFile& operator=(PartFile&&) = delete;

  // True for "-", and for other names of the same pipe or file, such as /dev/stdout.
  [[nodiscard]] static bool is_standard_output(const std::string& name);

  // False for a device, a pipe and standard output.
  [[nodiscard]] bool is_renamed() const { return part_ != path_; }

  Status append(std::string_view bytes);
  Status finish();  // to disk, and to its name

 private:
  PartFile(std::string path, std::string part, int descriptor)
      : path_{std::move(path)}, part_{std::move(part)}, descriptor_{descriptor} {}
  static Result<PartFile> open_standard_output();
  Status finish_stream();
  Status sync_behind();

  std::string path_;
  std::string part_;  // what is written: the path itself if that is no file
  int descriptor_;    // -1 once finished
  std::uint64_t size_ = 0;
  std::uint64_t synced_ = 0;  // so much is on disk once `syncing_` has its result
  std::future<Status> syncing_;
};

}  // namespace quorate::ctl
