// A file without a name: whatever happens to the process, nothing is left of it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <span>
#include <string_view>

#include "common/result.h"

namespace quorate::backend {

// Thread: one thread at a time. Errors are Code::unknown with the system's message.
class UnnamedFile {
 public:
  UnnamedFile() = default;
  ~UnnamedFile();
  UnnamedFile(const UnnamedFile&) = delete;
  UnnamedFile& operator=(const UnnamedFile&) = delete;

  [[nodiscard]] bool is_open() const { return descriptor_ >= 0; }
  [[nodiscard]] Status create_in(const std::filesystem::path& directory);
  [[nodiscard]] Status append(std::string_view bytes);
  // Fills all of `into`. Code::data_loss: the file is too short.
  [[nodiscard]] Status read(std::uint64_t offset, std::span<char> into) const;

 private:
  int descriptor_ = -1;
};

}  // namespace quorate::backend
