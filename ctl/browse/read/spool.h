// Keeps serialized messages in their order: a few megabytes in memory, and more in a temporary
// file.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/fs/temp_file.h"
#include "common/function_ref.h"

namespace quorate::ctl::browse {

class Spool {
 public:
  // The file has no name, and is in `directory`.
  explicit Spool(std::string directory) : directory_{std::move(directory)} {}

  // The message is kept even if the file cannot be written.
  Status add(const std::string& message);
  [[nodiscard]] std::size_t size() const { return ends_.size(); }
  [[nodiscard]] std::uint64_t bytes() const { return file_bytes_ + buffer_.size(); }
  // Requires: index < size().
  [[nodiscard]] Result<std::string> at(std::size_t index) const;
  // Stops at the first error.
  Status for_each(FunctionRef<Status(const std::string& message)> visit) const;

 private:
  [[nodiscard]] Error file_error(const Error& cause) const;

  std::string directory_;
  std::vector<std::uint64_t> ends_;  // the offset after each message
  TempFile file_;
  std::uint64_t file_bytes_ = 0;  // of whole messages
  std::string buffer_;            // the messages after those in the file
};

}  // namespace quorate::ctl::browse
