// Base64 (RFC 4648): bytes in JSON.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::json {

// Appends `bytes` in the standard alphabet with padding.
void append_base64(std::string_view bytes, std::string& out);

// Decodes `text` into `out`: standard or URL-safe alphabet, padding optional, line breaks skipped.
// Returns the offset of the first error, as Go's encoding/base64 counts it, or nothing on success.
std::optional<std::size_t> decode_base64(std::string_view text, std::string& out);

}  // namespace quorate::json
