#include "tests/support/peers/port.h"

#include <netinet/in.h>
#include <random>
#include <sys/socket.h>
#include <unistd.h>

#include "common/ensure.h"

namespace quorate::test {

namespace {

// Returns -1 if the port is in use.
int bound_socket(int type, int port) {
  const int socket = ::socket(AF_INET, type | SOCK_CLOEXEC, 0);
  ENSURE(socket >= 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  if (::bind(socket, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0) return socket;
  ::close(socket);
  return -1;
}

bool is_listened_to(int port) {
  const int socket = bound_socket(SOCK_STREAM, port);
  if (socket >= 0) ::close(socket);
  return socket < 0;
}

}  // namespace

int free_port() {
  // Stay below the system's range of ports for outgoing connections, so that no client takes the
  // port before the server binds it.
  static std::mt19937 random{std::random_device{}()};
  std::uniform_int_distribution<int> ports{10'000, 31'999};
  while (true) {
    const int port = ports(random);
    if (bound_socket(SOCK_DGRAM, port) >= 0 && !is_listened_to(port)) return port;
  }
}

}  // namespace quorate::test
