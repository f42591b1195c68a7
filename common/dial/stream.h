// An outgoing connection: a stream of bytes in both directions, optionally over TLS. The user
// chooses the protocol: HTTP/2 for gRPC, HTTP/1.1 for plain HTTP paths and for peers.
#pragma once

#include <cstdint>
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
  // An alternative to `tls` that makes the context. It runs on `hooks.worker`, which must be set.
  std::function<Result<TlsContext>()> make_tls{};
  // If the destination is an HTTP proxy: the CONNECT request that comes before anything else.
  std::string tunnel_request{};
};

// Thread: the loop's thread.
class Stream {
 public:
  // Called from the loop, never from within a method of the stream. Any event may destroy the
  // stream.
  struct Events {
    Callback<void()> opened;
    Callback<void(std::string_view)> received;  // some bytes, valid during the call
    Callback<void()> written;                   // write() may be called again
    Callback<void()> ended;                     // the other end has closed; the last event
    Callback<void(const Error&)> failed;        // "connect: connection refused"; the last event
  };

  Stream(EventLoop& loop, Destination destination, StreamOptions options, Events events);
  ~Stream();

  // Sends all of `bytes`. Leaves in `bytes` the emptied buffer of the previous write, for reuse.
  // Requires: `opened` was called, and so was `written` for the previous write.
  void write(std::string& bytes);
  // When the stream is destroyed, it resets the connection, and the kernel drops unsent bytes.
  void discard_unsent();

  // How many bytes the other machine has acknowledged. On a slow link this grows long before
  // `written`, and still afterwards, because the kernel buffers megabytes.
  [[nodiscard]] std::uint64_t delivered_bytes() const;
  // The protocol that both sides chose in the TLS handshake; empty when they chose none.
  [[nodiscard]] std::string protocol() const;
  struct Step {
    std::string name;                               // "lookup db1", "connect" or "TLS handshake"
    ConnectFailure failure = ConnectFailure::none;  // if the step never ends
  };
  // The pending step. Its name is empty once the stream is open.
  [[nodiscard]] Step awaited() const;

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the operations under way on the socket
};

}  // namespace quorate::dial
