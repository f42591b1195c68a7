#include "server/net/headers.h"

#include <span>

namespace quorate::net {

void Headers::add(std::string_view name, std::string_view value) {
  spans_.push_back({static_cast<std::uint32_t>(bytes_.size()),
                    static_cast<std::uint32_t>(name.size()),
                    static_cast<std::uint32_t>(value.size())});
  bytes_.append(name);
  bytes_.append(value);
}

void Headers::add_lowered(std::string_view name, std::string_view value) {
  add(name, value);
  for (char& c : std::span{bytes_}.subspan(spans_.back().at, name.size())) {
    c = static_cast<char>(c + (c >= 'A' && c <= 'Z' ? 'a' - 'A' : 0));  // without a branch
  }
}

Headers::Field Headers::operator[](std::size_t index) const {
  const Span& span = spans_[index];
  const std::string_view all{bytes_};
  return {all.substr(span.at, span.name_size),
          all.substr(span.at + span.name_size, span.value_size)};
}

void Headers::clear() {
  bytes_.clear();
  spans_.clear();
}

}  // namespace quorate::net
