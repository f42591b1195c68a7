// Reads the encoded responses of the services, and writes their keys as JSON.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/text/appender.h"
#include "server/mvcc/key_value.h"

namespace quorate::v3::plain {

// The first field with that number; empty or 0 if there is none.
[[nodiscard]] std::string_view bytes_field(std::string_view message, std::uint32_t number);
[[nodiscard]] std::int64_t number_field(std::string_view message, std::uint32_t number);

// The revision in the header of a response.
[[nodiscard]] std::int64_t header_revision(std::string_view response);

// An mvccpb.KeyValue. Its views point into the message.
struct KeyValue {
  std::string_view key;
  std::string_view value;
  std::int64_t create_revision = 0;
  std::int64_t mod_revision = 0;  // 0 for an empty message
  std::int64_t version = 0;       // 0 for a tombstone
  std::int64_t lease = 0;
};
[[nodiscard]] KeyValue parse_key_value(std::string_view message);

// {"key":"a","value_base64":"/w==","create_revision":2,"mod_revision":2,"version":1}, on one line.
// A tombstone has only a key and a mod revision.
void append_key_json(const KeyValue& row, mvcc::Values values, Appender& out);

// "lease":"694d7a1b2c3d4e5f", with the id as quoratectl takes it.
void append_lease_json(std::int64_t lease, Appender& out);

}  // namespace quorate::v3::plain
