// The writers find the bytes that need no escape with a table, and copy each run of them at once.
// To decode and append each character alone takes ten times as long.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "common/text/appender.h"
#include "common/text/utf8.h"

namespace quorate::ctl::transfer {

class ByteSet {
 public:
  // The bytes from `first` to `last`.
  constexpr ByteSet(unsigned char first, unsigned char last) {
    std::fill(has_.begin() + first, has_.begin() + last + 1, true);
  }
  [[nodiscard]] constexpr ByteSet with(std::string_view bytes) const { return set(bytes, true); }
  [[nodiscard]] constexpr ByteSet without(std::string_view bytes) const {
    return set(bytes, false);
  }

  [[nodiscard]] bool has(char c) const { return has_[static_cast<unsigned char>(c)]; }
  [[nodiscard]] bool has_all(std::string_view text) const { return run(text) == text.size(); }
  // The number of bytes at the start of `text` that are in the set.
  [[nodiscard]] std::size_t run(std::string_view text) const {
    const auto end = std::find_if_not(text.begin(), text.end(), [this](char c) { return has(c); });
    return static_cast<std::size_t>(end - text.begin());
  }

 private:
  [[nodiscard]] constexpr ByteSet set(std::string_view bytes, bool is_member) const {
    ByteSet changed = *this;
    for (const char c : bytes) changed.has_[static_cast<unsigned char>(c)] = is_member;
    return changed;
  }

  std::array<bool, 256> has_{};
};

inline constexpr ByteSet kAllBytes{0, 0xff};
inline constexpr ByteSet kPrintableAscii{' ', '~'};
inline constexpr ByteSet kAlphanumeric =
    ByteSet{'a', 'z'}.with("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");

// Copies the bytes of `plain`, and calls `escape(character, appender)` for each other character.
// Requires: is_utf8(text), and `plain` has all or none of the bytes above ASCII.
void append_escaped(std::string_view text, const ByteSet& plain, std::string& out, auto escape) {
  Appender appender{out};
  for (;;) {
    const std::size_t run = plain.run(text);
    appender << text.substr(0, run);
    if (run == text.size()) return;
    const std::size_t length = utf8_length(text.substr(run));
    escape(text.substr(run, length), appender);
    text.remove_prefix(run + length);
  }
}

}  // namespace quorate::ctl::transfer
