// A TCP connection of the load generator, with or without TLS. It throws SocketError if the
// connection fails.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <stdexcept>
#include <string_view>
#include <vector>

struct ssl_st;

namespace quorate::bench {

struct SocketError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Socket {
 public:
  // Blocks until connected. `endpoint` is a numeric host:port, after "https://" for TLS. The
  // server's certificate is not checked.
  explicit Socket(std::string_view endpoint);
  ~Socket();
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  [[nodiscard]] int descriptor() const { return descriptor_; }

  // Both return the number of bytes, and 0 instead of waiting.
  std::size_t send(std::string_view bytes);
  std::size_t receive(std::span<char> space);
  // True if receive() has bytes that poll() does not show.
  [[nodiscard]] bool has_buffered() const;

 private:
  void shake_hands();
  std::size_t receive_raw(std::span<char> space);

  int descriptor_;
  std::unique_ptr<ssl_st, void (*)(ssl_st*)> tls_;
  std::vector<char> encrypted_;
};

}  // namespace quorate::bench
