// The client's half of an HTTP/2 connection that carries gRPC calls, without I/O. Bytes from the
// peer go in, bytes for the peer come out, and each stream's reader holds the response.
// nghttp2 implements the protocol (RFC 9113). Thread: the thread of its connection.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/grpc/metadata.h"
#include "common/grpc/response_reader.h"
#include "common/result.h"

namespace quorate::grpc {

using StreamNumber = std::int32_t;

struct H2Options {
  // Flow-control windows, per stream and for the whole connection. A held stream buffers at most
  // one window in addition to its unfinished message.
  std::int32_t stream_window_bytes = 1 << 20;
  std::int32_t connection_window_bytes = 16 << 20;
  std::size_t message_bytes_max = 0x7fffffff;  // of one response message
};

// Why a peer takes no more calls.
struct GoAway {
  std::uint32_t http2_error = 0;
  std::string text;
};

class H2Client {
 public:
  explicit H2Client(const H2Options& options);
  ~H2Client();

  // ---- The wire

  // Takes bytes from the peer. After an error the connection is unusable.
  Status receive(std::string_view bytes);
  // Appends about `bytes_max` bytes of pending output. An error means that the peer has broken the
  // protocol; `out` then ends with our GOAWAY.
  Status take_output(std::string& out, std::size_t bytes_max);
  // The streams whose reader or refusal has changed since the last call.
  [[nodiscard]] std::vector<StreamNumber> take_touched();
  // The peer's SETTINGS have come: it speaks HTTP/2 and calls may be sent.
  [[nodiscard]] bool is_ready() const;
  [[nodiscard]] const std::optional<GoAway>& go_away() const;  // no new calls once set

  // ---- Streams

  // Sends the header fields of a call, pseudo fields first. Returns a new stream number, or nothing
  // if the numbers have run out.
  std::optional<StreamNumber> open(const Metadata& fields);
  // Queues bytes, framed already. Ignored when the stream has ended.
  void send(StreamNumber stream, std::string_view bytes);
  void end_sending(StreamNumber stream);  // half close, after what is queued
  // Forgets the stream. Sends RST_STREAM unless the stream has ended on both sides.
  void drop(StreamNumber stream);
  // A held stream sends no window updates, so the peer pauses when it has used up the window.
  void hold(StreamNumber stream);
  void release(StreamNumber stream);

  // Null for a dropped or unknown stream. Valid until the next call other than receive().
  [[nodiscard]] ResponseReader* reader(StreamNumber stream);
  [[nodiscard]] std::size_t unsent_bytes(StreamNumber stream) const;
  // True if the peer says, or its GOAWAY implies, that it never started this call. The call may
  // then be retried elsewhere.
  [[nodiscard]] bool was_refused(StreamNumber stream) const;
  [[nodiscard]] std::size_t open_streams() const;  // not yet dropped

  // ---- Liveness

  void ping();
  // Makes the peer respond, with an empty SETTINGS frame (RFC 9113 §6.5.3). gRPC servers close a
  // connection that is pinged while it has no calls.
  void probe();
  [[nodiscard]] std::uint64_t pings_acknowledged() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::grpc
