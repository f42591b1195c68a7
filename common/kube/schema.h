// Kubernetes' types, from the table that make_schema.py writes during the build. The table has
// indexes instead of pointers, so the loader does not touch it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace quorate::kube::schema {

enum class Type : std::uint8_t {
  boolean,
  int32,
  int64,
  string,
  bytes,
  message,
  // Messages with a JSON form of their own.
  time,
  micro_time,
  quantity,
  int_or_string,
  embedded,  // FieldsV1 and RawExtension
  strings,   // a named list, such as ExtraValue
};

enum class Shape : std::uint8_t { value, pointer, list, map, inlined };

// Go's omitempty and omitzero.
enum class Omit : std::uint8_t { never, empty, zero };

using MessageId = std::uint16_t;

struct Field {
  std::uint32_t name_offset;
  std::uint8_t name_size;
  Type type;
  Shape shape;
  Omit omit;
  std::uint16_t number;
  MessageId message;  // for Type::message

  [[nodiscard]] std::string_view name() const;
};

// Sorted by number.
[[nodiscard]] std::span<const Field> fields_of(MessageId message);
[[nodiscard]] std::optional<MessageId> find_kind(std::string_view api_version,
                                                 std::string_view kind);
// A message with only `metadata`. Every build has it.
inline constexpr MessageId kAnyObject = 0;
// False if the build had no schema, and so knows no kind.
[[nodiscard]] bool has_kinds();
// The release of Kubernetes, such as "1.36". Empty if it is unknown.
[[nodiscard]] std::string_view version();

}  // namespace quorate::kube::schema
