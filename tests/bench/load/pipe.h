// The load generator's connection. It speaks HTTP/2 and gRPC with as little work per message as
// possible, so that the server is the bottleneck. It does not decode response headers. Any error
// that would spoil a measurement ends the process.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "tests/bench/load/heads.h"
#include "tests/bench/load/socket.h"

namespace quorate::bench {

using StreamNumber = std::uint32_t;

// Says why on stderr and exits.
[[noreturn]] void give_up(const std::string& why);

// Unless restarts are expected, the end of a connection ends the process.
enum class Restarts : bool { unexpected, expected };

class Pipe;

// Receives the server's messages. The callbacks may open streams and send on the pipe.
class Listener {
 public:
  virtual ~Listener() = default;
  virtual void on_message(Pipe& pipe, StreamNumber stream, std::string_view message) = 0;
  // The server has ended the call, or the connection was lost.
  virtual void on_end(Pipe& pipe, StreamNumber stream) = 0;
  // The call was never sent, or the server says that it has not accepted it (RFC 9113 §8.7). So the
  // call has had no effect.
  virtual void on_unaccepted(Pipe& pipe, StreamNumber stream) { on_end(pipe, stream); }
};

class Pipe {
 public:
  enum class End : bool { no, yes };
  // If restarts are expected, a pipe is `connecting` until the server's SETTINGS arrive. A pipe
  // that is `gone` takes no new calls, but may still finish some.
  enum class State { connecting, ready, gone };

  // Blocks until connected. `endpoint` is as for Socket.
  Pipe(const std::string& endpoint, Listener& listener, Restarts restarts);
  Pipe(const Pipe&) = delete;
  Pipe& operator=(const Pipe&) = delete;

  // `method`: "/etcdserverpb.KV/Put".
  StreamNumber open(std::string_view method, std::string_view token = {});
  void send(StreamNumber stream, std::string_view message, End end = End::no);
  // A call with one message.
  StreamNumber call(std::string_view method, std::string_view message, std::string_view token = {});

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] int descriptor() const { return socket_ ? socket_->descriptor() : -1; }
  [[nodiscard]] bool wants_to_write() const { return sent_ < output_.size(); }
  void flush();    // sends as much as the socket takes
  void receive();  // one read

 private:
  struct Stream {
    std::string partial;  // the start of an incomplete message
    std::string unsent;   // waits for the server's window
    std::int64_t window = 0;
    std::uint32_t taken = 0;  // bytes received since our last WINDOW_UPDATE
    bool ends = false;        // end the stream once `unsent` is sent
  };

  void write_frame(std::uint8_t kind, std::uint8_t flags, StreamNumber stream,
                   std::string_view payload);
  void open_window(StreamNumber stream, std::uint32_t bytes);
  void send_unsent(StreamNumber number, Stream& stream);
  void send_all_unsent();
  void take_frames();
  void take_frame(std::uint8_t kind, std::uint8_t flags, StreamNumber stream,
                  std::string_view payload);
  void take_data(std::uint8_t flags, StreamNumber number, std::string_view payload);
  void take_messages(StreamNumber number, std::string_view bytes);
  void take_settings(std::uint8_t flags, std::string_view payload);
  void take_window(StreamNumber number, std::string_view payload);
  void end(StreamNumber number);
  void end_unaccepted(StreamNumber number);
  void go_away(const std::string& why, StreamNumber first_unaccepted);

  Listener& listener_;
  Heads heads_;
  Restarts restarts_;
  State state_;
  std::optional<Socket> socket_;
  std::string output_;
  std::size_t sent_ = 0;
  std::vector<char> input_;
  std::size_t filled_ = 0;
  boost::unordered_flat_map<StreamNumber, Stream> streams_;
  std::vector<StreamNumber> blocked_;  // streams with unsent bytes
  StreamNumber next_ = 1;
  StreamNumber first_unsent_ = 1;  // no byte of this stream or a later one has left
  std::int64_t window_ = 65'535;   // for all streams together
  std::int64_t stream_window_ = 65'535;
  std::uint32_t taken_ = 0;
};

}  // namespace quorate::bench
