// Compressed requests of gRPC's clients.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "common/result.h"

namespace quorate::v3 {

// What lies in a file of gzip (RFC 1952), all of it. Errors are worded and coded as Go's gRPC does:
// ResourceExhausted when it is more than `bytes_max`, Internal when the file is damaged or cut.
[[nodiscard]] Result<std::string> gunzip(std::string_view file, std::size_t bytes_max);

}  // namespace quorate::v3
