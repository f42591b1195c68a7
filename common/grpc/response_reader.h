// Turns the HTTP/2 frames of a call's response into messages and a final status. Pure.
//
//   headers ---> message* ---> trailers       the ordinary way
//   headers that end the stream               a response with only a status ("trailers-only")
//   reset, end without trailers, not gRPC     a local error, in the words of Go's gRPC
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "common/grpc/frame.h"
#include "common/grpc/metadata.h"
#include "common/result.h"

namespace quorate::grpc {

// How a call ended. Success has code ok.
struct Finished {
  Error status;
  Metadata trailers;

  [[nodiscard]] bool is_ok() const { return status.code == Code::ok; }
};

class ResponseReader {
 public:
  // The limit for the header fields of one response, in bytes. More fails the call.
  static constexpr std::size_t kMetadataBytesMax = std::size_t{64} * 1024;

  explicit ResponseReader(std::size_t message_bytes_max) : splitter_{message_bytes_max} {}

  // ---- Input from the stream, in order. Input is ignored once finished() is set.

  enum class EndStream : bool { no, yes };
  void on_header(std::string_view name, std::string_view value);
  void on_headers_complete(EndStream end);
  void on_data(std::string_view bytes);
  void on_end_of_data();  // the peer ended the stream with a DATA frame
  void on_reset(std::uint32_t http2_error);
  void fail(Error error);  // the connection broke, the deadline passed, the caller gave up

  // ---- Results

  // Set once, when the headers have arrived. The caller takes them out.
  std::optional<Metadata>& headers() { return headers_; }
  std::deque<std::string>& messages() { return messages_; }
  // Follows the last message. If a local error set it, and not the peer's last frame, the caller
  // must reset the stream.
  [[nodiscard]] const std::optional<Finished>& finished() const { return finished_; }
  // True once the server has accepted the call. The call must then not be retried automatically.
  [[nodiscard]] bool has_response() const { return saw_headers_; }

 private:
  void read_headers();
  void read_trailers();
  std::optional<Error> protocol_error() const;

  FrameSplitter splitter_;
  Metadata block_;  // the header block being received
  std::size_t metadata_bytes_ = 0;
  bool saw_headers_ = false;
  std::string encoding_;
  std::optional<Metadata> headers_;
  std::deque<std::string> messages_;
  std::optional<Finished> finished_;
};

}  // namespace quorate::grpc
