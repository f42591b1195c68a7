// Converts protobuf messages to JSON and back, by the rules of the gRPC gateway that etcd uses:
// https://protobuf.dev/programming-guides/json. Each function lists etcd's own choices.
//
// Supports only the types that etcd's API uses: no maps, floats, groups or extensions.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "common/result.h"

namespace google::protobuf {
class Message;
}

namespace quorate {

// Appends the message as compact JSON: proto names in the order of declaration, 64-bit integers as
// strings, bytes in base64, enums by name. Zero values are left out; a message that is set and the
// chosen member of a oneof are shown even when they are empty.
void append_json(const google::protobuf::Message& message, std::string& out);

// Clears `out`, and reads the first JSON value of `text` into it. Text after the value is ignored.
// An empty text and null give an empty message. A byte-order mark may come first.
//
// Accepts proto names and lowerCamelCase (which wins), unknown fields (ignored), null (not set),
// bytes in either base64 alphabet with or without padding, integers as numbers or strings, enums by
// name or number. If a name is repeated, the last value wins.
//
// Error: invalid_argument, worded as by etcd; `out` then holds a part of the message.
Status parse_json(std::string_view text, google::protobuf::Message& out);

// Parses a stream of messages: consecutive JSON values that arrive in chunks.
class JsonStream {
 public:
  // A value longer than `value_bytes_max` is refused. Memory stays below about ten times that
  // limit, if the caller appends a chunk only after next() has returned `more`.
  explicit JsonStream(std::size_t value_bytes_max);
  ~JsonStream();
  JsonStream(JsonStream&&) noexcept;
  JsonStream& operator=(JsonStream&&) noexcept;

  void append(std::string_view chunk);
  void finish();  // no more chunks will come

  enum class Next { message, more, end };
  // Parses the next message into `out`, as parse_json() does. Returns `more` if the message is
  // incomplete, and `end` if the stream is finished and has no message left.
  // Errors: those of parse_json(), and resource_exhausted. The stream is unusable after an error.
  Result<Next> next(google::protobuf::Message& out);
  // The bytes that were appended and not yet consumed.
  [[nodiscard]] std::size_t buffered_bytes() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate
