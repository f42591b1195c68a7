// Appends many short texts to a string. Each std::string::append is a call of some 40 instructions;
// here a text of known length takes a handful.
#pragma once

#include <charconv>
#include <concepts>
#include <cstddef>
#include <cstring>
#include <string>
#include <string_view>

namespace quorate {

// Requires: nothing else uses the string while the appender exists. The string has extra bytes at
// its end until the destructor removes them.
class Appender {
 public:
  explicit Appender(std::string& out) : out_{out}, at_{out.data() + out.size()}, end_{at_} {}
  ~Appender() { out_.erase(size()); }
  Appender(const Appender&) = delete;
  Appender& operator=(const Appender&) = delete;

  [[gnu::always_inline]] Appender& operator<<(std::string_view text) {
    char* const at = space(text.size());
    if (!text.empty()) std::memcpy(at, text.data(), text.size());
    at_ = at + text.size();
    return *this;
  }
  [[gnu::always_inline]] Appender& operator<<(char c) { return *this << std::string_view{&c, 1}; }
  // In decimal.
  Appender& operator<<(std::integral auto number) {
    constexpr std::size_t kDigitsMax = 20;
    char* const at = space(kDigitsMax);
    at_ = std::to_chars(at, at + kDigitsMax, number).ptr;
    return *this;
  }

  [[nodiscard]] char back() const { return at_[-1]; }  // Requires: the text is not empty

 private:
  [[nodiscard]] std::size_t size() const { return static_cast<std::size_t>(at_ - out_.data()); }
  [[gnu::always_inline]] char* space(std::size_t bytes) {
    if (static_cast<std::size_t>(end_ - at_) < bytes) grow(bytes);
    return at_;
  }
  void grow(std::size_t bytes);

  std::string& out_;
  char* at_;
  char* end_;
};

}  // namespace quorate
