// From a scanned JSON value to a message.
#pragma once

#include <string_view>
#include <vector>

#include "common/json/scanner.h"
#include "common/result.h"

namespace google::protobuf {
class Message;
}

namespace quorate::json {

// The limit for nested messages. Transactions nest deepest: the default limit of 128 operations
// allows 128 levels, with two messages each.
inline constexpr int kMessageDepthMax = 300;

// Requires: a Scanner has produced `tokens` from `text` and is done; `out` is empty.
// Error: invalid_argument, worded as Go's jsonpb does.
Status decode(std::string_view text, const std::vector<Token>& tokens,
              google::protobuf::Message& out);

}  // namespace quorate::json
