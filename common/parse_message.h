// Parses protobuf messages from untrusted bytes.
#pragma once

#include <string_view>

namespace google::protobuf {
class MessageLite;
}

namespace quorate {

// Returns false if the bytes are not a message of that type. Messages may nest 300 deep, which is
// enough for a transaction with the default limit of operations. The library's own limit of 100
// would refuse such a transaction.
[[nodiscard]] bool parse_message(std::string_view bytes, google::protobuf::MessageLite& out);

// Stops the library from logging parse errors. The sender gets an error response instead.
void print_no_parse_errors();

}  // namespace quorate
