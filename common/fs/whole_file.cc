#include "common/fs/whole_file.h"

#include <array>
#include <cerrno>
#include <fstream>

#include <fmt/format.h>

#include "common/text/go_text.h"

namespace quorate {

Result<std::string> read_whole_file(const std::string& path, std::size_t mebibytes_max) {
  std::ifstream file{path, std::ios::binary};
  std::string bytes;
  for (std::array<char, 16384> part; file;) {
    file.read(part.data(), part.size());
    bytes.append(part.data(), static_cast<std::size_t>(file.gcount()));
    if (bytes.size() <= mebibytes_max << 20) continue;
    return Error{
        Code::resource_exhausted,
        fmt::format("{} is larger than the limit of {} MiB; check that it is the right file", path,
                    mebibytes_max)};
  }
  if (file.eof()) return bytes;
  const int number = errno;
  return Error{number == ENOENT ? Code::not_found : Code::unavailable,
               "open " + path + ": " + go_errno(number)};
}

}  // namespace quorate
