#include <cerrno>
#include <sys/socket.h>

#include "server/net/wire.h"

namespace quorate::net {
namespace {

Wire::Outcome stopped_by(int error, Wire::Stop wait, std::size_t bytes) {
  if (error == EAGAIN || error == EWOULDBLOCK || error == EINTR) return {bytes, wait};
  return {bytes, Wire::Stop::failure, {error, boost::system::system_category()}};
}

class PlainWire final : public Wire {
 public:
  explicit PlainWire(int socket) : socket_{socket} {}

  Outcome open() override { return {}; }
  [[nodiscard]] std::optional<std::string> client_name() const override { return {}; }

  Outcome read(std::span<char> buffer) override {
    const auto got = ::recv(socket_, buffer.data(), buffer.size(), 0);
    if (got < 0) return stopped_by(errno, Stop::no_input, 0);
    if (got == 0) return {0, Stop::end};
    const auto bytes = static_cast<std::size_t>(got);
    return {bytes, bytes < buffer.size() ? Stop::no_input : Stop::nothing};
  }

  Outcome write(std::string_view bytes) override {
    if (bytes.empty()) return {};
    const auto sent = ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent < 0) return stopped_by(errno, Stop::no_capacity, 0);
    const auto taken = static_cast<std::size_t>(sent);
    return {taken, taken < bytes.size() ? Stop::no_capacity : Stop::nothing};
  }

  Outcome say_goodbye() override { return {}; }

 private:
  int socket_;
};

}  // namespace

std::unique_ptr<Wire> make_plain_wire(int socket) {
  return std::make_unique<PlainWire>(socket);
}

}  // namespace quorate::net
