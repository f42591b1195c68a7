// An error as a value. Only the edges and ctl/ turn it into a response or into text on the screen.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace quorate {

// The sixteen gRPC codes plus ok: every error we can report has one of them, so they serve as our
// own. https://grpc.github.io/grpc/core/md_doc_statuscodes.html
enum class Code : int {
  ok = 0,
  cancelled = 1,
  unknown = 2,
  invalid_argument = 3,
  deadline_exceeded = 4,
  not_found = 5,
  already_exists = 6,
  permission_denied = 7,
  resource_exhausted = 8,
  failed_precondition = 9,
  aborted = 10,
  out_of_range = 11,
  unimplemented = 12,
  internal = 13,
  unavailable = 14,
  data_loss = 15,
  unauthenticated = 16,
};

// "InvalidArgument", as Go's gRPC prints it.
std::string_view code_name(Code code);

// Why an outgoing connection has failed. Code that acts on the cause reads this, not the message.
enum class ConnectFailure : std::uint8_t {
  none,         // any other error
  lookup,       // the name cannot be resolved, or not in time
  refused,      // nobody listens at the address
  no_response,  // to the TCP handshake
  unreachable,  // any other failure of connect(2)
  proxy_auth,   // the proxy wants credentials for a tunnel
  untrusted,    // the server's certificate
  without_tls,  // the server speaks plain text
  handshake,    // any other failure of the TLS handshake
  closed,       // by the server, as one with TLS does to a client without
  read,         // any other failure to read
};

[[nodiscard]] constexpr bool is_of_tls(ConnectFailure failure) {
  return failure == ConnectFailure::untrusted || failure == ConnectFailure::without_tls ||
         failure == ConnectFailure::handshake;
}

enum class ErrorCause : std::uint8_t;  // common/error_cause.h

struct Error {
  Code code = Code::unknown;
  std::string message;
  ConnectFailure connect_failure = ConnectFailure::none;  // never sent to another process
  ErrorCause cause{};                                     // likewise

  friend bool operator==(const Error&, const Error&) = default;
};

}  // namespace quorate
