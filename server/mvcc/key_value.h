// A row as mvccpb.KeyValue, in protobuf's wire form.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "server/mvcc/row.h"

namespace quorate::mvcc {

enum class Values : std::uint8_t { with, without };

// The encoded size of the KeyValue's fields. A tombstone has only a key and a mod revision.
[[nodiscard]] std::size_t key_value_size(const Row& row, Values values);
// Writes the row as field `number` of an enclosing message. `size` is the result of
// key_value_size(). Returns the end of the written bytes.
char* put_key_value(std::uint32_t number, const Row& row, Values values, std::size_t size,
                    char* at);
void append_key_value(std::uint32_t number, const Row& row, Values values, std::string& out);

}  // namespace quorate::mvcc
