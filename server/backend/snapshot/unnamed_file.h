// A file without a name: whatever happens to the process, nothing is left of it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <span>
#include <string_view>

#include "common/result.h"
#include "common/sys/descriptor.h"

namespace quorate::backend {

// Thread: one thread at a time. Errors are Code::unknown with the system's message.
class UnnamedFile {
 public:
  [[nodiscard]] bool is_open() const { return file_.is_open(); }
  [[nodiscard]] Status create_in(const std::filesystem::path& directory);
  [[nodiscard]] Status append(std::string_view bytes);
  // Fills all of `into`. Code::data_loss: the file is too short.
  [[nodiscard]] Status read(std::uint64_t offset, std::span<char> into) const;

 private:
  Descriptor file_;
  std::uint64_t size_ = 0;
};

}  // namespace quorate::backend
