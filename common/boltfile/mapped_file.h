// A file that is mapped into memory, read-only.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string_view>
#include <utility>

#include "common/result.h"

namespace quorate::boltfile {

// If the file is truncated while it is mapped, the missing part reads as zeros (sys/bus_guard.h).
class MappedFile {
 public:
  static Result<MappedFile> open(const std::filesystem::path& path);
  ~MappedFile();
  MappedFile(MappedFile&& other) noexcept
      : address_{std::exchange(other.address_, nullptr)}, size_{std::exchange(other.size_, 0)} {}
  MappedFile& operator=(MappedFile&& other) noexcept {
    std::swap(address_, other.address_);
    std::swap(size_, other.size_);
    return *this;
  }

  [[nodiscard]] std::string_view bytes() const {
    return {static_cast<const char*>(address_), size_};
  }
  // Removes this range from the process's resident memory until it is read again.
  // Requires: `offset` is inside the file, and is a multiple of the system's page size.
  void release_memory(std::size_t offset, std::size_t bytes) const;

 private:
  MappedFile(void* address, std::size_t size) : address_{address}, size_{size} {}

  void* address_;  // null for an empty file
  std::size_t size_;
};

}  // namespace quorate::boltfile
