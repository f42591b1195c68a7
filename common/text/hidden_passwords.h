// Puts *** in place of the passwords that a message may quote.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

// For "user:password@host", with or without a scheme.
[[nodiscard]] std::string without_url_password(std::string url);

// For each URL with a scheme in any text. A URL ends at a blank or a quote, so JSON stays valid.
[[nodiscard]] std::string without_url_passwords(std::string_view text);

// For a word of a command line: "-p***" for "-pSECRET", which is how MySQL's client takes a
// password. A word that begins like one of our flags with a single dash is unchanged.
[[nodiscard]] std::string without_attached_password(const std::string& word);

}  // namespace quorate
