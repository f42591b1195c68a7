#include "common/dial/stream.h"

#include <algorithm>
#include <array>
#include <linux/sockios.h>
#include <optional>
#include <sys/ioctl.h>
#include <sys/un.h>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/write.hpp>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include "common/dial/dialer.h"
#include "common/dial/step_error.h"
#include "common/sys/transfer_slice.h"
#include "common/tls/handshake.h"

namespace quorate::dial {

namespace asio = boost::asio;
using boost::system::error_code;
using StreamProtocol = asio::generic::stream_protocol;

namespace {

constexpr std::size_t kReadBytes = std::size_t{64} * 1024;
// TLS records are collected up to this size, and then sent together.
constexpr std::size_t kEncryptedBytes = std::size_t{64} * 1024;

Error io_error(const char* step, const error_code& error,
               ConnectFailure otherwise = ConnectFailure::none) {
  const bool is_reset = error == asio::error::connection_reset;
  return step_error(step, error, is_reset ? ConnectFailure::closed : otherwise);
}

ConnectFailure handshake_failure(const error_code& error) {
  const bool is_plain_text =
      error.category() == asio::error::get_ssl_category() &&
      ERR_GET_REASON(static_cast<unsigned long>(error.value())) == SSL_R_WRONG_VERSION_NUMBER;
  return is_plain_text ? ConnectFailure::without_tls : ConnectFailure::handshake;
}

// In TLS 1.3 the client's handshake ends before the server has checked the client's certificate. So
// the server's alert arrives with the first read.
ConnectFailure read_failure(const error_code& error) {
  const bool is_alert =
      error.category() == asio::error::get_ssl_category() &&
      ERR_GET_REASON(static_cast<unsigned long>(error.value())) >= SSL_AD_REASON_OFFSET;
  return is_alert ? ConnectFailure::handshake : ConnectFailure::read;
}

// RFC 6066 §3 allows only names, not addresses. We call SSL_ctrl() directly, because OpenSSL's
// macro has an old-style cast.
void send_server_name(SSL* tls, const std::string& name) {
  error_code not_an_address;
  (void)asio::ip::make_address(name, not_an_address);
  if (!not_an_address) return;
  SSL_ctrl(tls, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
           const_cast<char*>(name.c_str()));
}

void offer_protocol(SSL* tls, const std::string& name) {
  const std::string list = static_cast<char>(name.size()) + name;  // RFC 7301 §3.1
  SSL_set_alpn_protos(tls, reinterpret_cast<const unsigned char*>(list.data()),
                      static_cast<unsigned int>(list.size()));
}

Result<SocketAddress> unix_address(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) {
    return Error{Code::unavailable, "the socket's path is too long"};
  }
  path.copy(address.sun_path, path.size());
  return SocketAddress{&address, static_cast<socklen_t>(sizeof address)};
}

// The layer between Asio's TLS stream and its socket. The handshake uses the asynchronous
// operations, which go to the socket. After it, the TLS stream only converts bytes in memory, and
// Stream::State reads and writes the socket. Asio itself would move one record in each event of the
// loop.
struct RecordLayer {
  using lowest_layer_type = StreamProtocol::socket::lowest_layer_type;
  using executor_type = StreamProtocol::socket::executor_type;

  lowest_layer_type& lowest_layer() { return socket.lowest_layer(); }
  executor_type get_executor() { return socket.get_executor(); }

  void async_read_some(const auto& buffers, auto handler) {
    socket.async_read_some(buffers, std::move(handler));
  }
  void async_write_some(const auto& buffers, auto handler) {
    socket.async_write_some(buffers, std::move(handler));
  }

  std::size_t read_some(asio::mutable_buffer buffer, error_code& error) {
    const std::size_t size = received.copy(static_cast<char*>(buffer.data()), buffer.size());
    received.remove_prefix(size);
    error.clear();
    if (size == 0) error = asio::error::would_block;
    return size;
  }
  std::size_t write_some(asio::const_buffer buffer, error_code& error) {
    unsent.append(static_cast<const char*>(buffer.data()), buffer.size());
    error.clear();
    return buffer.size();
  }

  StreamProtocol::socket& socket;
  std::string_view received{};  // from the socket; empty between the stream's reads
  std::string unsent{};         // for the socket
};

}  // namespace

// Each pending operation keeps the state alive, and returns at once if the stream is closed.
struct Stream::State : std::enable_shared_from_this<State> {
  State(EventLoop& l, Destination d, StreamOptions o, Events ev)
      : loop{l},
        destination{std::move(d)},
        options{std::move(o)},
        events{std::move(ev)},
        socket{l.context()} {}

  EventLoop& loop;
  const Destination destination;
  StreamOptions options;
  Events events;
  Step awaited;
  std::unique_ptr<NameLookup> lookup;
  std::optional<Dialer> dialer;
  std::optional<BlockingCall<TlsContext>> tls_call;
  tls::Verifier verifier;
  Status verified;  // about the server's certificates
  StreamProtocol::socket socket;
  RecordLayer records{socket};
  std::optional<asio::ssl::stream<RecordLayer&>> tls;
  std::array<char, kReadBytes> input{};
  std::string output;            // being written
  std::string_view output_rest;  // not yet encrypted or sent
  error_code write_error;        // of the last send; would_block if the socket is full
  std::uint64_t sent_bytes = 0;  // to the socket
  TransferSlice read_slice;
  TransferSlice write_slice;
  bool is_writing = false;     // `written` is due
  bool is_in_written = false;  // that event is running
  bool is_closed = false;

  // ---- Finding and connecting

  void start() {
    if (!destination.path.empty()) {
      const auto address = unix_address(destination.path);
      address ? connect({*address}) : fail(address.error());
      return;
    }
    if (destination.port.empty()) {
      fail({Code::unavailable, "missing port in address"});
      return;
    }
    const std::string host = destination.host.empty() ? "localhost" : destination.host;
    if (const auto address = parse_address(host, destination.port)) {
      connect(*address);
      return;
    }
    awaited = {"lookup " + host, ConnectFailure::lookup};
    lookup = look_up(loop, host, destination.port, [this](const Result<Addresses>& addresses) {
      addresses ? connect(*addresses) : fail(addresses.error());
    });
  }

  void connect(const Addresses& addresses) {
    awaited = {"connect", ConnectFailure::no_response};
    dialer.emplace(loop, alternate_families(addresses), [this](Result<Dialer::Connected> result) {
      result ? on_connected(*result) : fail(result.error());
    });
  }

  void on_connected(const Dialer::Connected& connected) {
    error_code error;
    socket.assign(StreamProtocol{connected.family, 0}, connected.descriptor, error);
    if (connected.family != AF_UNIX) socket.set_option(asio::ip::tcp::no_delay{true}, error);
    options.tunnel_request.empty() ? on_reached() : ask_for_tunnel();
  }

  void ask_for_tunnel() {
    awaited = {"proxy"};
    asio::async_write(socket, asio::buffer(options.tunnel_request),
                      [self = shared_from_this()](const error_code& error, std::size_t) {
                        if (self->is_closed) return;
                        error ? self->fail(io_error("proxy", error)) : self->await_tunnel(0);
                      });
  }

  // The client speaks first in the tunnel, so nothing follows the head of the proxy's response.
  void await_tunnel(std::size_t received) {
    const std::string_view head{input.data(), received};
    if (head.find("\r\n\r\n") != std::string_view::npos || received == input.size()) {
      const std::string_view status = head.substr(0, head.find('\r'));
      if (status.starts_with("HTTP/1.") && status.find(" 2") == 8) return on_reached();
      const bool needs_credentials = status.starts_with("HTTP/1.") && status.find(" 407") == 8;
      return fail({Code::unavailable, "proxy: " + std::string{status.substr(0, 100)},
                   needs_credentials ? ConnectFailure::proxy_auth : ConnectFailure::none});
    }
    socket.async_read_some(
        asio::buffer(input) + received,
        [self = shared_from_this(), received](const error_code& error, std::size_t size) {
          if (self->is_closed) return;
          error ? self->fail(io_error("proxy", error)) : self->await_tunnel(received + size);
        });
  }

  void on_reached() {
    if (options.make_tls) return await_tls();
    options.tls == nullptr ? on_open() : shake_hands();
  }

  void await_tls() {
    awaited = {"reading the certificate files"};
    tls_call.emplace(loop, *options.hooks.worker, options.make_tls,
                     [this](const Result<TlsContext>& made) {
                       if (!made) return fail(made.error());
                       options.tls = *made;
                       shake_hands();
                     });
  }

  // A closed stream may still finish its handshake, when the hook's owner has gone.
  void review(tls::Verification& result) {
    if (options.hooks.review && !is_closed) options.hooks.review(result);
    verified = result.status();
  }

  void on_handshake(const error_code& error) {
    if (!error) return on_open();
    if (verified) return fail(step_error("TLS handshake", error, handshake_failure(error)));
    fail({Code::unavailable, "TLS handshake: " + verified.error().message,
          ConnectFailure::untrusted});
  }

  void shake_hands() {
    awaited = {"TLS handshake", ConnectFailure::handshake};
    tls.emplace(records, *options.tls);
    verifier = {{tls::Role::server, options.server_name},
                [this](SSL& /*connection*/, tls::Verification& result) { review(result); }};
    tls::set_verifier(*tls->native_handle(), verifier);
    send_server_name(tls->native_handle(), options.server_name);
    offer_protocol(tls->native_handle(), options.protocol);
    tls->async_handshake(asio::ssl::stream_base::client,
                         [self = shared_from_this()](const error_code& error) {
                           if (!self->is_closed) self->on_handshake(error);
                         });
  }

  void on_open() {
    awaited = {};
    const auto self = shared_from_this();  // the event may destroy the stream
    socket.non_blocking(true, write_error);
    events.opened();
    if (tls) decrypt({});  // the handshake's last read may have brought more
    if (!is_closed) read();
  }

  // ---- Reading

  void read() {
    socket.async_read_some(asio::buffer(input),
                           [self = shared_from_this()](const error_code& error, std::size_t size) {
                             if (!self->is_closed) self->on_read(error, size);
                           });
  }

  void on_read(error_code error, std::size_t size) {
    read_slice.begin();
    while (!error) {
      tls ? decrypt({input.data(), size}) : events.received({input.data(), size});
      if (is_closed) return;
      if (size < input.size()) return read();
      read_slice.spend(size);
      if (read_slice.left() == 0) {
        read_slice.give_way();
        return read();
      }
      size = socket.read_some(asio::buffer(input), error);
    }
    error == asio::error::would_block ? read() : end_input(error);
  }

  void decrypt(std::string_view bytes) {
    records.received = bytes;
    std::array<char, SSL3_RT_MAX_PLAIN_LENGTH> plain;
    error_code error;
    while (!is_closed && !error) {
      const std::size_t size = tls->read_some(asio::buffer(plain), error);
      if (size > 0) events.received({plain.data(), size});
    }
    if (is_closed) return;
    // TLS may respond by itself, as with an alert.
    if (!is_writing && !records.unsent.empty()) send();
    if (error != asio::error::would_block) end_input(error);
  }

  void end_input(const error_code& error) {
    if (error != asio::error::eof && error != asio::ssl::error::stream_truncated) {
      return fail(io_error("error reading from server", error, read_failure(error)));
    }
    if (is_reset()) return fail(io_error("error writing to server", write_error));
    close();
    events.ended();
  }

  // ---- Writing

  void write(std::string& bytes) {
    std::swap(output, bytes);
    bytes.clear();
    output_rest = output;
    is_writing = true;
    if (is_in_written) return send();
    write_slice.begin();
    send();
    write_later();
  }

  // Sends as much as the socket and the slice allow.
  void send() {
    write_error.clear();
    while (!write_error && has_unsent() && write_slice.left() > 0) {
      if (tls && records.unsent.empty()) encrypt();
      const std::string_view bytes = tls ? records.unsent : output_rest;
      if (bytes.empty()) return;
      const auto size = socket.write_some(asio::buffer(bytes, write_slice.left()), write_error);
      write_slice.spend(size);
      sent_bytes += size;
      if (tls) {
        records.unsent.erase(0, size);
      } else {
        output_rest.remove_prefix(size);
      }
    }
  }

  void encrypt() {
    while (!write_error && !output_rest.empty() && records.unsent.size() < kEncryptedBytes) {
      output_rest.remove_prefix(tls->write_some(asio::buffer(output_rest), write_error));
    }
  }

  [[nodiscard]] bool has_unsent() const { return !output_rest.empty() || !records.unsent.empty(); }

  // A write has found that the server closed the connection.
  [[nodiscard]] bool is_reset() const {
    return write_error == asio::error::broken_pipe || write_error == asio::error::connection_reset;
  }

  void write_later() {
    auto go_on = [self = shared_from_this()](const error_code& error = {}) {
      if (self->is_closed) return;
      if (error) self->write_error = error;
      self->write_on();
    };
    if (write_error == asio::error::would_block) {
      socket.async_wait(StreamProtocol::socket::wait_write, std::move(go_on));
    } else {
      write_slice.give_way();
      asio::post(loop.context(), std::move(go_on));
    }
  }

  // A user that writes again from `written` goes on in the same event, until the slice is spent.
  void write_on() {
    // The server may have said why, in a response or a TLS alert (RFC 9112 §9.5). The pending read
    // finds those bytes, and then reports the failure.
    if (is_reset()) return;
    if (write_error && write_error != asio::error::would_block) {
      return fail(io_error("error writing to server", write_error));
    }
    write_slice.begin();
    send();
    while (!write_error && !has_unsent()) {
      is_writing = false;
      is_in_written = true;
      events.written();
      is_in_written = false;
      if (is_closed || !is_writing) return;
      if (write_slice.left() == 0) break;
    }
    write_later();
  }

  // ---- Closing

  void fail(const Error& error) {
    const auto self = shared_from_this();  // the event may destroy the stream
    close();
    events.failed(error);
  }

  void close() {
    is_closed = true;
    lookup.reset();
    dialer.reset();
    tls_call.reset();
    error_code ignored;
    socket.close(ignored);
  }
};

Stream::Stream(EventLoop& loop, Destination destination, StreamOptions options, Events events)
    : state_{std::make_shared<State>(loop, std::move(destination), std::move(options),
                                     std::move(events))} {
  loop.post([state = state_] {
    if (!state->is_closed) state->start();
  });
}

Stream::~Stream() {
  state_->close();
}

void Stream::write(std::string& bytes) {
  state_->write(bytes);
}

void Stream::discard_unsent() {
  error_code ignored;
  state_->socket.set_option(asio::socket_base::linger{true, 0}, ignored);
}

std::uint64_t Stream::delivered_bytes() const {
  int unacknowledged = 0;
  ::ioctl(state_->socket.native_handle(), SIOCOUTQ, &unacknowledged);
  const auto pending = static_cast<std::uint64_t>(unacknowledged);
  return state_->sent_bytes - std::min(pending, state_->sent_bytes);
}

std::string Stream::protocol() const {
  if (!state_->tls) return {};
  const unsigned char* name = nullptr;
  unsigned int size = 0;
  SSL_get0_alpn_selected(state_->tls->native_handle(), &name, &size);
  return {reinterpret_cast<const char*>(name), size};
}

Stream::Step Stream::awaited() const {
  return state_->awaited;
}

}  // namespace quorate::dial
