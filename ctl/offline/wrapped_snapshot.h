// Recognises the formats that backup jobs put around a snapshot and that we do not read, so that an
// intact backup is not called corrupt.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "common/result.h"

namespace quorate::ctl::offline {

inline constexpr std::size_t kWrapperHeadBytes = 512;

// Fails with the name of the format, and the command that unpacks it. `head` is the first
// kWrapperHeadBytes of the content, padded with zeros. `packing` is the pack::format_of() the file
// from which the content was unpacked.
Status refuse_wrapped(const std::string& name, std::string_view head, const std::string& packing);

}  // namespace quorate::ctl::offline
