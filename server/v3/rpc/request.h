// Parses the request of a call.
#pragma once

#include <string_view>

#include "common/parse_message.h"
#include "server/v3/rpc/call.h"

namespace quorate::v3 {

// The error of Go's gRPC for a unary request that cannot be parsed.
[[nodiscard]] inline Error unmarshal_error() {
  return {Code::internal, "grpc: error unmarshalling request: unexpected EOF"};
}

// The corresponding error for any streaming method.
[[nodiscard]] inline Error stream_unmarshal_error() {
  return {Code::internal, "grpc: failed to unmarshal the received message unexpected EOF"};
}

// Fails the call and returns false if the bytes cannot be parsed.
template <class Message>
[[nodiscard]] bool parse_or_fail(std::string_view bytes, Call& call, Message& out) {
  if (parse_message(bytes, out)) return true;
  call.fail(unmarshal_error());
  return false;
}
template <class Message>
[[nodiscard]] bool parse_or_fail_stream(std::string_view bytes, Call& call, Message& out) {
  if (parse_message(bytes, out)) return true;
  call.fail(stream_unmarshal_error());
  return false;
}

}  // namespace quorate::v3
