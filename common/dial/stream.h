// A connection that this program makes to another one: bytes both ways, over TLS if asked for. What
// is spoken on it is for its user to say: HTTP/2 for gRPC, HTTP/1.1 for plain pages and peers.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "common/callback.h"
#include "common/dial/tls.h"
#include "common/error.h"
#include "common/sys/event_loop.h"

namespace quorate::dial {

struct Destination {
  std::string host;  // a name or an address, without the brackets of an IPv6 one
  std::string port;
  std::string path;  // of a unix socket, instead of host and port
};

struct StreamOptions {
  TlsContext tls;           // null: plaintext
  std::string server_name;  // expected in the certificate
  std::string protocol;     // offered in the TLS handshake (RFC 7301): "h2", "http/1.1"
  TlsHooks hooks{};
  // In place of `tls`. Requires: the hooks have a worker, on which it runs.
  std::function<Result<TlsContext>()> make_tls{};
};

// Thread: the loop's thread.
class Stream {
 public:
  // Called from the loop, never from within a method of the stream. Any of them may destroy it.
  struct Events {
    Callback<void()> opened;
    Callback<void(std::string_view)> received;  // some bytes, valid during the call
    Callback<void()> written;                   // the next write() may come
    Callback<void()> ended;                     // the other side has said all; the last event
    Callback<void(const Error&)> failed;        // "connect: connection refused"; the last event
  };

  Stream(EventLoop& loop, Destination destination, StreamOptions options, Events events);
  ~Stream();

  // Takes the bytes to send all of them, and leaves the empty string of the write before, whose
  // memory can be used again. Requires: `opened` has come, and `written` for the write before.
  void write(std::string& bytes);
  // When the stream is destroyed, it resets the connection, and the kernel drops unsent bytes.
  void discard_unsent();

  // The protocol that both sides chose in the TLS handshake; empty when they chose none.
  [[nodiscard]] std::string protocol() const;
  // What has not come about yet: "lookup db1", "connect", "TLS handshake"; empty once it is open.
  [[nodiscard]] std::string awaited() const;

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the operations under way on the socket
};

}  // namespace quorate::dial
