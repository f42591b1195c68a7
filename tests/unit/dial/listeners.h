// Sockets to connect to, on addresses of the loopback interface.
#pragma once

#include <arpa/inet.h>
#include <netinet/in.h>
#include <string>
#include <sys/socket.h>
#include <unistd.h>
#include <vector>

#include "common/dial/socket_address.h"
#include "common/ensure.h"

namespace quorate::test {

inline dial::SocketAddress loopback_address(const std::string& address, std::uint16_t port) {
  sockaddr_in in{};
  in.sin_family = AF_INET;
  in.sin_port = htons(port);
  ENSURE(::inet_pton(AF_INET, address.c_str(), &in.sin_addr) == 1);
  return {&in, sizeof in};
}

class Listener {
 public:
  // Port 0: any free one.
  explicit Listener(const std::string& address, std::uint16_t port = 0, int backlog = 16)
      : socket_{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)} {
    const auto to = loopback_address(address, port);
    const int on = 1;
    ::setsockopt(socket_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    ENSURE(::bind(socket_, reinterpret_cast<const sockaddr*>(&to.bytes), to.size) == 0);
    ENSURE(::listen(socket_, backlog) == 0);
    sockaddr_in in{};
    socklen_t size = sizeof in;
    ::getsockname(socket_, reinterpret_cast<sockaddr*>(&in), &size);
    port_ = ntohs(in.sin_port);
  }
  ~Listener() { ::close(socket_); }
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  [[nodiscard]] std::uint16_t port() const { return port_; }
  [[nodiscard]] int accept() const { return ::accept(socket_, nullptr, nullptr); }
  // Makes accept() fail, also on another thread.
  void stop() const { ::shutdown(socket_, SHUT_RDWR); }

 private:
  int socket_;
  std::uint16_t port_ = 0;
};

// Never responds, like an address behind a firewall that drops packets. Its accept queue is full,
// so the kernel drops further connection attempts.
class SilentListener {
 public:
  explicit SilentListener(const std::string& address, std::uint16_t port = 0)
      : listener_{address, port, 0} {
    const auto to = loopback_address(address, listener_.port());
    for (int& socket : fillers_) {
      socket = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
      // The connect continues in the background.
      static_cast<void>(::connect(socket, reinterpret_cast<const sockaddr*>(&to.bytes), to.size));
    }
  }
  ~SilentListener() {
    for (const int socket : fillers_) ::close(socket);
  }

  [[nodiscard]] std::uint16_t port() const { return listener_.port(); }

 private:
  Listener listener_;
  std::vector<int> fillers_ = std::vector<int>(4);
};

}  // namespace quorate::test
