// The address that a socket connects to: an IPv4 or IPv6 address with a port, or a path.
#pragma once

#include <cstring>
#include <sys/socket.h>

#include "common/ensure.h"

namespace quorate::dial {

struct SocketAddress {
  sockaddr_storage bytes{};
  socklen_t size = 0;

  SocketAddress(const void* address, socklen_t address_size) : size{address_size} {
    ENSURE(address_size <= sizeof bytes);
    std::memcpy(&bytes, address, address_size);
  }
  [[nodiscard]] int family() const { return bytes.ss_family; }
};

}  // namespace quorate::dial
