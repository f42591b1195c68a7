// A client's TLS settings, and the context that is made from them.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "common/executor.h"
#include "common/result.h"

namespace boost::asio::ssl {
class context;
}  // namespace boost::asio::ssl

namespace quorate::tls {
struct Verification;
}  // namespace quorate::tls

namespace quorate::dial {

// Files in PEM. Empty = not given.
struct TlsSettings {
  std::string cert_file;
  std::string key_file;
  std::string ca_file;      // trusted instead of the system's CAs
  std::string server_name;  // expected in the certificate instead of the endpoint's host
  bool skip_verify = false;

  friend bool operator==(const TlsSettings&, const TlsSettings&) = default;
};

// Shared by the connections of a channel, which keep it alive.
using TlsContext = std::shared_ptr<boost::asio::ssl::context>;

// Reads the files. A certificate and its key need each other. The error names the file:
// "open F: no such file or directory"
Result<TlsContext> make_tls_context(const TlsSettings& settings);

// A TLS context for a long-running program, whose certificate files may be replaced.
// Thread: one thread.
class RenewableTlsContext {
 public:
  // `adjust` is called for each new context, before any connection has it.
  using Adjust = std::function<Status(boost::asio::ssl::context&)>;
  RenewableTlsContext(TlsSettings settings, Adjust adjust)
      : settings_{std::move(settings)}, adjust_{std::move(adjust)} {}

  // Reads the files, and makes a new context only if they have changed. Returns the previous
  // context while the files are unusable, as in the middle of a renewal.
  [[nodiscard]] Result<TlsContext> newest();

 private:
  TlsSettings settings_;
  Adjust adjust_;
  std::string contents_;  // of the files, when `last_` was made
  TlsContext last_;
};

// Hooks for the server's outgoing connections. Both may be empty.
struct TlsHooks {
  // Contexts are made on this thread, and only once the other end has accepted the connection.
  // Shared by all connections that use it.
  std::shared_ptr<Executor> worker{};
  // Sees the server's certificates, and may set or reword their rejection; see tls::Verifier.
  std::function<void(tls::Verification& result)> review{};
};

}  // namespace quorate::dial
