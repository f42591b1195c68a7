// quorate-relay PORT TARGET_PORT MICROSECONDS: passes TCP connections on loopback on to the target,
// and delays the bytes of each direction. It does not delay TCP's handshake, and loses nothing.
#include <arpa/inet.h>
#include <array>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <memory>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

namespace {

using Steady = std::chrono::steady_clock;

class Socket {
 public:
  explicit Socket(int descriptor) : descriptor_{descriptor} {
    const int on = 1;
    ::setsockopt(descriptor_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  }
  ~Socket() { ::close(descriptor_); }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  [[nodiscard]] int descriptor() const { return descriptor_; }

 private:
  int descriptor_;
};

struct Packet {
  Steady::time_point due;
  std::string bytes;  // empty: the end of the input
};

sockaddr_in loopback(const char* port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<std::uint16_t>(std::stoi(port)));
  return address;
}

// Returns false if `due` comes first. A negative descriptor is never readable.
bool await_input(int descriptor, const Steady::time_point* due) {
  pollfd polled{descriptor, POLLIN, 0};
  if (due == nullptr) return ::ppoll(&polled, 1, nullptr, nullptr) > 0;
  const std::chrono::nanoseconds left = *due - Steady::now();
  if (left.count() <= 0) return false;
  const auto whole = std::chrono::floor<std::chrono::seconds>(left);
  const timespec wait{whole.count(), (left - whole).count()};
  return ::ppoll(&polled, 1, &wait, nullptr) > 0;
}

// The threads of the two directions share the sockets.
void copy(const std::shared_ptr<Socket>& from, const std::shared_ptr<Socket>& to,
          std::chrono::microseconds delay) {
  std::deque<Packet> packets;
  std::array<char, 65'536> input;
  for (int source = from->descriptor();;) {
    if (await_input(source, packets.empty() ? nullptr : &packets.front().due)) {
      const ssize_t got = ::recv(source, input.data(), input.size(), 0);
      const std::size_t size = got > 0 ? static_cast<std::size_t>(got) : 0;
      packets.push_back({Steady::now() + delay, {input.data(), size}});
      if (size == 0) source = -1;
    }
    for (; !packets.empty() && packets.front().due <= Steady::now(); packets.pop_front()) {
      const std::string& bytes = packets.front().bytes;
      if (bytes.empty() || ::send(to->descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL) < 0) {
        ::shutdown(to->descriptor(), SHUT_RDWR);  // also ends the other direction
        return;
      }
    }
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 4) {
    std::fputs("usage: quorate-relay PORT TARGET_PORT MICROSECONDS\n", stderr);
    return 2;
  }
  const sockaddr_in own = loopback(argv[1]);
  const sockaddr_in target = loopback(argv[2]);
  const std::chrono::microseconds delay{std::stol(argv[3])};
  ::prctl(PR_SET_TIMERSLACK, 1UL);
  const Socket listener{::socket(AF_INET, SOCK_STREAM, 0)};
  if (::bind(listener.descriptor(), reinterpret_cast<const sockaddr*>(&own), sizeof own) != 0 ||
      ::listen(listener.descriptor(), SOMAXCONN) != 0) {
    std::perror("quorate-relay");
    return 1;
  }
  while (true) {
    const auto near = std::make_shared<Socket>(::accept(listener.descriptor(), nullptr, nullptr));
    const auto far = std::make_shared<Socket>(::socket(AF_INET, SOCK_STREAM, 0));
    const auto* const address = reinterpret_cast<const sockaddr*>(&target);
    if (near->descriptor() < 0 || ::connect(far->descriptor(), address, sizeof target) != 0)
      continue;
    std::thread{copy, near, far, delay}.detach();
    std::thread{copy, far, near, delay}.detach();
  }
}
