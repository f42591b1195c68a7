// Parses the messages that etcd has written.
#pragma once

#include <string_view>

namespace google::protobuf {
class Message;
}

namespace quorate::auth {

// Like parse_message(), but a string may hold any bytes. etcd before 3.7 does not check for UTF-8,
// so its entries and its users hold names and passwords as the client sent them.
// Requires: the message's type does not contain itself.
[[nodiscard]] bool parse_go_message(std::string_view bytes, google::protobuf::Message& out);

}  // namespace quorate::auth
