#include "server/notify.h"

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <string_view>
#include <sys/socket.h>
#include <sys/un.h>
#include <thread>
#include <unistd.h>

namespace quorate {
namespace {

struct Address {
  sockaddr_un name{};
  socklen_t size = 0;
};

// Takes ownership of the socket. Without MSG_DONTWAIT in `flags`, waits while systemd is busy.
void send_ready(int socket, const Address& to, int flags) {
  constexpr std::string_view kReady = "READY=1";
  ssize_t sent = -1;
  do {
    sent = ::sendto(socket, kReady.data(), kReady.size(), flags | MSG_NOSIGNAL,
                    reinterpret_cast<const sockaddr*>(&to.name), to.size);
  } while (sent < 0 && errno == EINTR);
  if (sent < 0 && errno == EAGAIN) {
    // A lost message would make systemd stop the server after a while. The thread needs nothing
    // but its arguments, so it may end with the process.
    std::thread{[=] { send_ready(socket, to, 0); }}.detach();
    return;
  }
  // Any other failure means that nobody listens any more.
  ::close(socket);
}

}  // namespace

void notify_ready() {
  const char* path = std::getenv("NOTIFY_SOCKET");
  if (path == nullptr || *path == '\0') return;
  const std::string_view name{path};
  Address address;
  address.name.sun_family = AF_UNIX;
  if (name.size() >= sizeof(address.name.sun_path)) return;
  std::memcpy(address.name.sun_path, name.data(), name.size());
  if (name[0] == '@') address.name.sun_path[0] = '\0';  // an abstract socket
  address.size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
  const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket >= 0) send_ready(socket, address, MSG_DONTWAIT);
}

}  // namespace quorate
