// How bytes travel over a connected socket: as they are, or as records of TLS.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <boost/system/error_code.hpp>

#include "server/net/tls/common_name.h"

namespace quorate::net {

struct ClientCertificate {
  CertificateNames names{};
  std::string refusal{};  // why the handshake has refused it; empty if it has not
};

// Nothing here waits: an operation does what is possible now, and says what keeps it from more.
// Thread: that of its transport.
class Wire {
 public:
  enum class Stop : std::uint8_t {
    nothing,      // all was done that was asked for
    no_input,     // goes on once the socket is readable
    no_capacity,  // goes on once the socket is writable
    end,          // the client sends no more
    failure,
  };
  struct Outcome {
    std::size_t bytes = 0;
    Stop stop = Stop::nothing;
    boost::system::error_code error{};  // of a failure; empty when the client just went away
  };

  virtual ~Wire() = default;

  // Before anything else, again and again until nothing stops it.
  virtual Outcome open() = 0;
  // The name in the client's certificate, once open; nothing when there is no TLS.
  [[nodiscard]] virtual std::optional<std::string> client_name() const = 0;
  // The certificate that the client has shown, once the handshake has succeeded or refused it.
  [[nodiscard]] virtual std::optional<ClientCertificate> client_certificate() const { return {}; }

  // Fills `room` as far as it can.
  virtual Outcome read(std::span<char> capacity) = 0;
  // Takes some of `bytes`. With no_capacity more may have been taken than has left: call again, if
  // only with nothing, once the socket is writable.
  virtual Outcome write(std::string_view bytes) = 0;
  // Nothing is written after this. As with write(), the goodbye may have to wait.
  virtual Outcome say_goodbye() = 0;
};

// `socket` never blocks, and outlives the wire.
[[nodiscard]] std::unique_ptr<Wire> make_plain_wire(int socket);

}  // namespace quorate::net
