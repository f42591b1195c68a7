// Parses the request of a call.
#pragma once

#include <string>
#include <string_view>

#include "common/parse_message.h"
#include "server/v3/rpc/call.h"

namespace google::protobuf {
class Descriptor;
}

namespace quorate::v3 {

inline constexpr std::string_view kMalformedRequest = "unexpected EOF";

// Why `bytes` are not a message of that type. A string that is not UTF-8, such as a password in
// Latin-1, is a person's mistake, so the text names its field. It never has the string itself.
[[nodiscard]] std::string cause_of_unmarshal_error(std::string_view bytes,
                                                   const google::protobuf::Descriptor& type);

// The error of Go's gRPC for a unary request that cannot be parsed.
[[nodiscard]] inline Error unmarshal_error(std::string_view cause = kMalformedRequest) {
  return {Code::internal, std::string{"grpc: error unmarshalling request: "}.append(cause)};
}

// The corresponding error for any streaming method.
[[nodiscard]] inline Error stream_unmarshal_error(std::string_view cause = kMalformedRequest) {
  return {Code::internal,
          std::string{"grpc: failed to unmarshal the received message "}.append(cause)};
}

// Fails the call and returns false if the bytes cannot be parsed.
template <class Message>
[[nodiscard]] bool parse_or_fail(std::string_view bytes, Call& call, Message& out) {
  if (parse_message(bytes, out)) return true;
  call.fail(unmarshal_error(cause_of_unmarshal_error(bytes, *Message::descriptor())));
  return false;
}
template <class Message>
[[nodiscard]] bool parse_or_fail_stream(std::string_view bytes, Call& call, Message& out) {
  if (parse_message(bytes, out)) return true;
  call.fail(stream_unmarshal_error(cause_of_unmarshal_error(bytes, *Message::descriptor())));
  return false;
}

}  // namespace quorate::v3
