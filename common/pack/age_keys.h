// The X25519 keys of age, as `age-keygen` writes them. No error quotes a key.
#pragma once

#include <compare>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace quorate::pack {

// A public key: "age1...".
struct Recipient {
  std::string key;  // 32 bytes

  friend auto operator<=>(const Recipient&, const Recipient&) = default;
};

// A secret key: "AGE-SECRET-KEY-1...".
struct Identity {
  std::string key;  // 32 bytes
};

// True if somebody has put a secret key into a setting.
[[nodiscard]] bool has_secret_key(std::string_view text);

// True if the text holds a secret key or a public one, even a mistyped one.
[[nodiscard]] bool has_key(std::string_view text);

// Each item is a public key, or the path of a file with a key on each line. The result is sorted,
// and has at least one key for a list that has items.
[[nodiscard]] Result<std::vector<Recipient>> read_recipients(const std::vector<std::string>& items);
// Each file has a secret key on each line.
[[nodiscard]] Result<std::vector<Identity>> read_identities(const std::vector<std::string>& paths);

}  // namespace quorate::pack
