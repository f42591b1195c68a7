// A file in memory, for the parsers that take a path.
#pragma once

#include <string>
#include <string_view>
#include <sys/mman.h>

#include "common/ensure.h"
#include "common/fs/descriptor.h"

namespace quorate::fuzz {

class MemoryFile {
 public:
  explicit MemoryFile(std::string_view bytes) { ENSURE(write_all(file_.get(), bytes)); }

  [[nodiscard]] std::string path() const { return "/proc/self/fd/" + std::to_string(file_.get()); }

 private:
  Descriptor file_{::memfd_create("input", MFD_CLOEXEC)};
};

}  // namespace quorate::fuzz
