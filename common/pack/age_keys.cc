#include "common/pack/age_keys.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <sstream>

#include <absl/strings/ascii.h>

#include "common/fs/text_file.h"
#include "common/text/comma_list.h"

namespace quorate::pack {
namespace {

constexpr std::string_view kPublicPrefix = "age1";
constexpr std::string_view kSecretPrefix = "age-secret-key-1";

// One step of Bech32's checksum (BIP 173).
std::uint32_t with_digit(std::uint32_t sum, std::size_t digit) {
  constexpr std::array<std::uint32_t, 5> kGenerator{0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd,
                                                    0x2a1462b3};
  std::uint32_t next = (sum & 0x1ffffff) << 5 ^ static_cast<std::uint32_t>(digit);
  for (std::size_t bit = 0; bit < kGenerator.size(); ++bit) {
    if ((sum >> (25 + bit) & 1) != 0) next ^= kGenerator[bit];
  }
  return next;
}

// Decodes a key of 32 bytes in Bech32. `prefix` includes the separator "1".
std::optional<std::string> decode_key(std::string_view typed, std::string_view prefix) {
  constexpr std::string_view kDigits = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
  constexpr std::size_t kKeyDigits = 52;
  constexpr std::size_t kChecksumDigits = 6;
  const std::string text = absl::AsciiStrToLower(std::string{typed});
  if (!text.starts_with(prefix) || text.size() != prefix.size() + kKeyDigits + kChecksumDigits) {
    return std::nullopt;
  }
  const std::string_view name = prefix.substr(0, prefix.size() - 1);
  std::uint32_t sum = 1;
  for (const char c : name) sum = with_digit(sum, static_cast<std::size_t>(c) >> 5);
  sum = with_digit(sum, 0);
  for (const char c : name) sum = with_digit(sum, static_cast<std::size_t>(c) & 31);
  std::string key;
  std::size_t bits = 0;
  for (std::size_t at = 0, count = 0; at < kKeyDigits + kChecksumDigits; ++at) {
    const std::size_t digit = kDigits.find(text[prefix.size() + at]);
    if (digit == std::string_view::npos) return std::nullopt;
    sum = with_digit(sum, digit);
    if (at >= kKeyDigits) continue;
    bits = bits << 5 | digit;
    count += 5;
    if (count < 8) continue;
    count -= 8;
    key.push_back(static_cast<char>(bits >> count));
  }
  return sum == 1 ? std::optional{key} : std::nullopt;
}

Result<Recipient> parse_recipient(std::string_view text) {
  if (auto key = decode_key(text, kPublicPrefix)) return Recipient{std::move(*key)};
  return Error{Code::invalid_argument,
               has_secret_key(text)
                   ? "is a secret key: give the public key, which `age-keygen -y` prints"
                   : "is not an age public key: check it against `age-keygen -y`"};
}

Result<Identity> parse_identity(std::string_view text) {
  if (auto key = decode_key(text, kSecretPrefix)) return Identity{std::move(*key)};
  return Error{Code::invalid_argument, "is not an age secret key as `age-keygen` writes it"};
}

template <class Key>
Status read_keys(const std::string& path, Result<Key> (*parse)(std::string_view),
                 std::vector<Key>& keys) {
  const auto text = read_text_file(path);
  if (!text) return text.error();
  const std::size_t before = keys.size();
  std::istringstream lines{*text};
  int number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    if (trimmed(line).empty() || trimmed(line).starts_with('#')) continue;
    auto key = parse(trimmed(line));
    if (!key) {
      return Error{Code::invalid_argument,
                   "line " + std::to_string(number) + " of " + path + " " + key.error().message};
    }
    keys.push_back(std::move(*key));
  }
  return keys.size() > before ? Status{} : Error{Code::invalid_argument, path + " contains no key"};
}

}  // namespace

bool has_secret_key(std::string_view text) {
  return absl::AsciiStrToLower(std::string{text}).find(kSecretPrefix) != std::string::npos;
}

bool has_key(std::string_view text) {
  constexpr std::size_t kKeyLettersMin = 40;  // a whole key has 62
  constexpr std::string_view kInWord = "abcdefghijklmnopqrstuvwxyz0123456789";
  const std::string lower = absl::AsciiStrToLower(std::string{text});
  for (std::size_t at = 0; at < lower.size(); ++at) {
    const std::size_t end = std::min(lower.find_first_not_of(kInWord, at), lower.size());
    if (end - at >= kKeyLettersMin && lower.compare(at, kPublicPrefix.size(), kPublicPrefix) == 0) {
      return true;
    }
    at = end;
  }
  return has_secret_key(text);
}

Result<std::vector<Recipient>> read_recipients(const std::vector<std::string>& items) {
  std::vector<Recipient> recipients;
  for (std::size_t at = 0; at < items.size(); ++at) {
    const std::string item{trimmed(items[at])};
    if (item.empty()) {
      return Error{Code::invalid_argument, "a recipient is empty: give an age public key"};
    }
    const bool is_path =
        !has_secret_key(item) && !item.starts_with("ssh-") &&
        (!item.starts_with(kPublicPrefix) || item.find_first_of("./") != item.npos);
    if (is_path) {
      const Status read = read_keys(item, parse_recipient, recipients);
      if (!read) return read.error();
    } else if (auto recipient = parse_recipient(item)) {
      recipients.push_back(std::move(*recipient));
    } else {
      return Error{Code::invalid_argument,
                   "recipient " + std::to_string(at + 1) + " " + recipient.error().message};
    }
  }
  std::ranges::sort(recipients);
  return recipients;
}

Result<std::vector<Identity>> read_identities(const std::vector<std::string>& paths) {
  std::vector<Identity> identities;
  for (const std::string& path : paths) {
    if (has_secret_key(path)) {
      return Error{Code::invalid_argument, "name the file that holds the secret key, not the key"};
    }
    if (const Status read = read_keys(path, parse_identity, identities); !read) return read.error();
  }
  return identities;
}

}  // namespace quorate::pack
