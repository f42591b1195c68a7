// A byte stream to one client: TCP, unix socket, or TLS over either.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "server/net/http.h"

namespace quorate::net {

// Enough for the head of a request. The body stays in the kernel until the application wants it.
inline constexpr std::size_t kShortReadBytes = 4096;

// Receives the events of a transport. on_closed() is the last call.
class TransportUser {
 public:
  virtual ~TransportUser() = default;
  // TLS only, before any bytes: the handshake is done. The name is that of a verified client
  // certificate, else empty.
  virtual void on_secured(std::string /*common_name*/) {}
  [[nodiscard]] virtual bool wants_short_read() const { return false; }
  // True within a long body, whose bytes cost little to handle. One event may then read many times.
  [[nodiscard]] virtual bool is_reading_bulk() const { return false; }
  virtual void on_bytes(std::string_view bytes) = 0;  // views end with the call
  virtual void on_writable() = 0;                     // write() takes more again
  // The client sends no more, but may still read.
  virtual void on_input_end() { on_closed({}); }
  // By the client or by an error; `why` is empty for an orderly end.
  virtual void on_closed(const std::string& why) = 0;
};

// The memory of a connection's TLS state and record buffers.
inline constexpr std::size_t kTlsBytes = 24 * 1024;

// Whether the client may still send while its connection closes.
enum class ClientInput : std::uint8_t { is_over, goes_on };

// Thread: its loop. Destroying it closes the socket. May be destroyed inside a call to its user.
class Transport {
 public:
  virtual ~Transport() = default;

  // Begins to read; until then nothing is reported. `user` outlives the transport or is replaced.
  virtual void start(TransportUser& user) = 0;
  virtual void set_user(TransportUser& user) = 0;
  // From now on, the bytes in the kernel's buffers count for `holder`.
  virtual void charge_to(HolderPtr /*holder*/) {}
  // Takes as many bytes as it can now and says how many. Fewer than offered: on_writable follows.
  virtual std::size_t write(std::string_view bytes) = 0;
  // True if the socket is full, and TLS still has bytes that write() took. on_writable follows.
  [[nodiscard]] virtual bool is_blocked() const { return false; }
  // While paused nothing is read, so that the client's sends block.
  virtual void pause_reading() = 0;
  virtual void resume_reading() = 0;
  // Sends the bytes that write() accepted, then closes. Only on_closed() may still be reported, and
  // only if is_closing() is true after this call. Further input is read and discarded for a while:
  // otherwise the client could lose the last response.
  virtual void shutdown(ClientInput input) = 0;
  // Closes at once, and reports nothing. Unlike a plain close, this frees the kernel's buffers.
  virtual void reset() {}
  // From shutdown() until the socket is closed.
  [[nodiscard]] virtual bool is_closing() const { return false; }
};

}  // namespace quorate::net
