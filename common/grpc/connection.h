// One HTTP/2 connection to one endpoint, over a dial::Stream. Thread: the loop's thread.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "common/callback.h"
#include "common/dial/stream.h"
#include "common/grpc/endpoint.h"
#include "common/grpc/h2_client.h"
#include "common/sys/event_loop.h"

namespace quorate::grpc {

struct ConnectionOptions {
  H2Options h2;
  dial::TlsContext tls;                        // null: plaintext, HTTP/2 with prior knowledge
  std::string server_name;                     // expected in the certificate
  std::chrono::nanoseconds connect_timeout{};  // from resolving to the peer's SETTINGS
  // A peer that was silent for this long while calls are open is pinged; 0 = never.
  std::chrono::nanoseconds keepalive_time{};
  std::chrono::nanoseconds keepalive_timeout{};  // the peer must respond within this time
};

class Connection {
 public:
  // Called from the loop, never from within a method of the connection. Any event may destroy the
  // connection; no further event is called then.
  struct Events {
    Callback<void()> ready;                // calls may be opened; again after probe_if_silent()
    Callback<void(StreamNumber)> touched;  // look at the stream's reader
    Callback<void()> going_away;           // the peer takes no new calls
    Callback<void(const Error&)> closed;   // the last event; open streams are lost
  };

  Connection(EventLoop& loop, const Endpoint& endpoint, const ConnectionOptions& options,
             Events events);
  ~Connection();

  // Use this to open streams and to send on them. Call flush() afterwards.
  [[nodiscard]] H2Client& h2();
  // The pending step, such as "lookup db1" or "connect". Empty once the connection is ready.
  [[nodiscard]] dial::Stream::Step awaited() const;
  // Sends the pending output of h2() at the end of this turn of the loop.
  void flush();
  // Probes a peer that has been silent for this long, unless a probe is pending. Returns true if it
  // has sent the probe. `ready` follows when the peer responds. Requires: the connection is ready.
  bool probe_if_silent(std::chrono::nanoseconds time);

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the operations under way on the socket
};

}  // namespace quorate::grpc
