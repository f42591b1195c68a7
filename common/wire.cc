#include "common/wire.h"

#include <cstring>
#include <vector>

namespace quorate::wire {

// Flattened: the optional values of the calls inside then stay in registers. It builds its result
// from the members, because the CPU stalls on each copy of a whole field that was just written.
[[gnu::flatten]] std::optional<Reader::Field> Reader::next() {
  while (const auto field = read()) {
    const auto [number, type, value, bytes] = *field;
    if (type == Type::group_end) return fail();
    if (type != Type::group_begin) return Field{number, type, value, bytes};
    has_groups_ = true;
    if (!skip_group(number)) return fail();
  }
  return {};
}

// Skips to the end of the group whose start was just read. It does not recurse, because the sender
// can nest groups to any depth.
[[gnu::noinline]] bool Reader::skip_group(std::uint32_t number) {
  std::vector<std::uint32_t> open{number};
  while (!open.empty()) {
    const auto field = read();
    if (!field) return false;
    if (field->type == Type::group_begin) open.push_back(field->number);
    if (field->type != Type::group_end) continue;
    if (field->number != open.back()) return false;
    open.pop_back();
  }
  return true;
}

std::optional<Reader::Field> Reader::read() {
  if (rest_.empty()) return {};
  const auto key = take_varint(rest_);
  if (!key || (*key >> 3) == 0 || (*key >> 3) > 0x1fffffff) return fail();
  Field field;
  field.number = static_cast<std::uint32_t>(*key >> 3);
  field.type = static_cast<Type>(*key & 7);
  std::size_t size = 0;
  switch (field.type) {
    case Type::varint: {
      const auto value = take_varint(rest_);
      if (!value) return fail();
      field.value = *value;
      return field;
    }
    case Type::fixed64:
      size = 8;
      break;
    case Type::fixed32:
      size = 4;
      break;
    case Type::bytes: {
      const auto length = take_varint(rest_);
      if (!length || *length > rest_.size()) return fail();
      field.bytes = rest_.substr(0, *length);
      rest_.remove_prefix(*length);
      return field;
    }
    case Type::group_begin:
    case Type::group_end:
      return field;
    default:
      return fail();
  }
  if (rest_.size() < size) return fail();
  std::memcpy(&field.value, rest_.data(), size);  // assumes a little-endian CPU
  rest_.remove_prefix(size);
  return field;
}

}  // namespace quorate::wire
