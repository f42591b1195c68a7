// Reads a file that a flag or a variable names into memory. It may also be a pipe or a device.
#pragma once

#include <cstddef>
#include <string>

#include "common/result.h"

namespace quorate {

// For keys, certificates, passwords and tokens. A larger file was named by mistake.
inline constexpr std::size_t kSmallFileMebibytes = 16;

// Each error names the file. Code::not_found: there is no such file. Code::resource_exhausted: the
// file is larger than the limit.
Result<std::string> read_whole_file(const std::string& path,
                                    std::size_t mebibytes_max = kSmallFileMebibytes);

}  // namespace quorate
