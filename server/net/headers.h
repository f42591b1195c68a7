// The header fields of a request.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <boost/container/small_vector.hpp>

namespace quorate::net {

// Header fields in order of arrival; names in lower case. Kept in one buffer.
class Headers {
 public:
  void add(std::string_view name, std::string_view value);
  void add_lowered(std::string_view name, std::string_view value);  // a name in any case
  // The first value of that name; empty when there is none.
  [[nodiscard]] std::string_view find(std::string_view name) const {
    const Span* span = locate(name);
    if (span == nullptr) return {};
    return {bytes_.data() + span->at + span->name_size, span->value_size};
  }
  [[nodiscard]] bool has(std::string_view name) const { return locate(name) != nullptr; }
  void clear();

  struct Field {
    std::string_view name;
    std::string_view value;
  };
  [[nodiscard]] std::size_t size() const { return spans_.size(); }
  [[nodiscard]] Field operator[](std::size_t index) const;
  [[nodiscard]] std::size_t bytes() const { return bytes_.size(); }

 private:
  struct Span {
    std::uint32_t at;
    std::uint32_t name_size;
    std::uint32_t value_size;
  };
  // Inline: a constant name is then compared without a call.
  [[nodiscard]] const Span* locate(std::string_view name) const {
    for (const Span& span : spans_) {
      if (std::string_view{bytes_.data() + span.at, span.name_size} == name) return &span;
    }
    return nullptr;
  }

  std::string bytes_;
  boost::container::small_vector<Span, 2> spans_;  // a response has two trailers
};

}  // namespace quorate::net
