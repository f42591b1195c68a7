// Base64 as tokens use it (RFC 7515 §2): the URL-safe alphabet, no padding.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <absl/strings/escaping.h>

namespace quorate::auth {

[[nodiscard]] inline std::string encode_base64url(std::string_view bytes) {
  return absl::WebSafeBase64Escape({bytes.data(), bytes.size()});
}

// Nothing unless `text` is exactly what the encoder would have made. Abseil alone also accepts
// padding, white space and leftover bits.
[[nodiscard]] inline std::optional<std::string> decode_base64url(std::string_view text) {
  std::string bytes;
  const bool is_decoded = absl::WebSafeBase64Unescape({text.data(), text.size()}, &bytes);
  if (!is_decoded || encode_base64url(bytes) != text) return std::nullopt;
  return bytes;
}

}  // namespace quorate::auth
