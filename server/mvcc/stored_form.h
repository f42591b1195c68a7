// A row in the format of etcd's backend. Hashes and snapshots use this format.
//
//   key    main as 8 bytes, '_', sub as 8 bytes, both big-endian; a tombstone has a 't' behind
//   value  mvccpb.KeyValue; of a tombstone the key only
//
// A put without a key has an empty value. `snapshot restore --bump-revision` writes one, so that
// the history continues at a higher revision.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "server/mvcc/row.h"

namespace quorate::mvcc {

void append_stored_key(const Row::Fields& fields, std::string& out);
void append_stored_value(const Row::Fields& fields, std::string_view key, std::string_view value,
                         std::string& out);
inline void append_stored_key(const Row& row, std::string& out) {
  append_stored_key(row.fields(), out);
}
inline void append_stored_value(const Row& row, std::string& out) {
  append_stored_value(row.fields(), row.key(), row.value(), out);
}

// append_stored_value() in parts, for a caller that does not copy the value. The head returns the
// bytes that belong between it and the tail.
[[nodiscard]] std::string_view append_stored_head(const Row::Fields& fields, std::string_view key,
                                                  std::string_view value, std::string& out);
void append_stored_tail(const Row::Fields& fields, std::string_view key, std::string& out);

// The number of bytes that append_stored_key() and append_stored_value() append.
[[nodiscard]] std::size_t stored_key_size(const Row::Fields& fields);
[[nodiscard]] std::size_t stored_value_size(const Row::Fields& fields, std::size_t key_bytes,
                                            std::size_t value_bytes);

// A row parsed from a stored key and value.
struct StoredRow {
  Row::Fields fields;    // except the row number
  std::string_view key;  // key and value point into the parsed bytes
  std::string_view value;
};
// Nothing when the pair is not of this form.
[[nodiscard]] std::optional<StoredRow> parse_stored(std::string_view key, std::string_view value);

}  // namespace quorate::mvcc
