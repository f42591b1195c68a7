#include "server/tcp_gateway/splice.h"

#include <array>
#include <memory>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <unistd.h>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/write.hpp>

namespace quorate::tcp_gateway {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using Socket = asio::generic::stream_protocol::socket;

constexpr std::size_t kChunkBytes = std::size_t{16} * 1024;
constexpr int kKeepaliveSeconds = 15;  // Go's default

// Keepalive frees the connections of a machine that has vanished.
bool adopt(Socket& socket, dial::Dialer::Connected connected) {
  const auto set = [&](int level, int option, int value) {
    ::setsockopt(connected.descriptor, level, option, &value, sizeof value);
  };
  set(IPPROTO_TCP, TCP_NODELAY, 1);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, kKeepaliveSeconds);
  set(IPPROTO_TCP, TCP_KEEPINTVL, kKeepaliveSeconds);
  error_code error;
  socket.assign({connected.family, 0}, connected.descriptor, error);
  if (error) ::close(connected.descriptor);
  return !error;
}

// The pending operations of the two directions share it. The last one to end closes the sockets.
class Pair : public std::enable_shared_from_this<Pair> {
 public:
  explicit Pair(asio::io_context& context) : sides_{Side{context}, Side{context}} {}

  void start(dial::Dialer::Connected client, dial::Dialer::Connected endpoint) {
    const bool has_client = adopt(sides_[0].socket, client);
    if (!adopt(sides_[1].socket, endpoint) || !has_client) return;
    read(sides_[0], sides_[1]);
    read(sides_[1], sides_[0]);
  }

 private:
  struct Side {
    explicit Side(asio::io_context& context) : socket{context} {}

    Socket socket;
    std::array<char, kChunkBytes> input{};
    bool is_broken = false;  // a write to it has failed
    bool has_ended = false;  // it sends nothing more
  };

  void read(Side& from, Side& to) {
    from.socket.async_read_some(
        asio::buffer(from.input),
        [self = shared_from_this(), &from, &to](const error_code& error, std::size_t size) {
          error ? self->end(from, to, error) : self->write(from, to, size);
        });
  }

  // After a failed write, the other direction still delivers what `to` has sent before it broke.
  // Until then this direction reads on, or a sender that reads only after writing would hang.
  void write(Side& from, Side& to, std::size_t size) {
    asio::async_write(
        to.socket, asio::buffer(from.input.data(), size),
        [self = shared_from_this(), &from, &to](const error_code& error, std::size_t) {
          to.is_broken = error.failed();
          if (!error || !to.has_ended) self->read(from, to);
        });
  }

  // A socket reports a reset only once. If a write got that report, the read sees a plain end.
  void end(Side& from, Side& to, const error_code& why) {
    from.has_ended = true;
    error_code ignored;
    if (why == asio::error::eof && !from.is_broken) {
      to.socket.shutdown(Socket::shutdown_send, ignored);
      return;
    }
    to.socket.set_option(asio::socket_base::linger{true, 0}, ignored);
    for (Side& side : sides_) side.socket.close(ignored);
  }

  std::array<Side, 2> sides_;
};

}  // namespace

void splice(EventLoop& loop, dial::Dialer::Connected client, dial::Dialer::Connected endpoint) {
  std::make_shared<Pair>(loop.context())->start(client, endpoint);
}

}  // namespace quorate::tcp_gateway
