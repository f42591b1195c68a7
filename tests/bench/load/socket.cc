#include "tests/bench/load/socket.h"

#include <arpa/inet.h>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string>
#include <sys/socket.h>
#include <system_error>
#include <unistd.h>

#include <openssl/ssl.h>

#include "tests/bench/load/pipe.h"

namespace quorate::bench {
namespace {

constexpr std::string_view kTlsScheme = "https://";
constexpr std::size_t kEncryptedBytes = 256 * 1024;

int connect_to(std::string_view url) {
  const std::string endpoint{url.substr(url.starts_with(kTlsScheme) ? kTlsScheme.size() : 0)};
  const auto colon = endpoint.rfind(':');
  sockaddr_in address{};
  address.sin_family = AF_INET;
  if (colon == std::string::npos ||
      ::inet_pton(AF_INET, endpoint.substr(0, colon).c_str(), &address.sin_addr) != 1) {
    give_up("no address: " + endpoint);
  }
  address.sin_port = htons(static_cast<std::uint16_t>(std::atoi(endpoint.c_str() + colon + 1)));
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0 || ::connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) {
    const std::string why = std::generic_category().message(errno);
    if (fd >= 0) ::close(fd);
    throw SocketError{"connect: " + why};
  }
  const int on = 1;
  ::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return fd;
}

}  // namespace

Socket::Socket(std::string_view endpoint)
    : descriptor_{connect_to(endpoint)}, tls_{nullptr, SSL_free} {
  if (endpoint.starts_with(kTlsScheme)) shake_hands();
}

Socket::~Socket() {
  ::close(descriptor_);
}

void Socket::shake_hands() {
  std::signal(SIGPIPE, SIG_IGN);  // OpenSSL writes without MSG_NOSIGNAL
  SSL_CTX* context = SSL_CTX_new(TLS_client_method());
  tls_.reset(SSL_new(context));
  SSL_CTX_free(context);
  SSL* tls = tls_.get();
  constexpr unsigned char kProtocols[] = {2, 'h', '2'};
  SSL_set_alpn_protos(tls, kProtocols, sizeof kProtocols);
  SSL_set_ciphersuites(tls, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384");  // in Go's order
  SSL_set_mode(tls, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_set_fd(tls, descriptor_);
  if (SSL_connect(tls) != 1) {
    ::close(descriptor_);  // no destructor follows a constructor that throws
    throw SocketError{"the TLS handshake failed"};
  }
  ::fcntl(descriptor_, F_SETFL, O_NONBLOCK);
  // From now on, one system call reads many records.
  SSL_set0_rbio(tls, BIO_new(BIO_s_mem()));
  encrypted_.resize(kEncryptedBytes);
}

std::size_t Socket::send(std::string_view bytes) {
  if (tls_) {
    std::size_t taken = 0;
    if (SSL_write_ex(tls_.get(), bytes.data(), bytes.size(), &taken) == 1) return taken;
    if (SSL_get_error(tls_.get(), 0) == SSL_ERROR_WANT_WRITE) return 0;
  } else {
    const ssize_t taken =
        ::send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (taken >= 0) return static_cast<std::size_t>(taken);
    if (errno == EAGAIN) return 0;
  }
  throw SocketError{"send: " + std::generic_category().message(errno)};
}

std::size_t Socket::receive_raw(std::span<char> space) {
  const ssize_t got = ::recv(descriptor_, space.data(), space.size(), MSG_DONTWAIT);
  if (got < 0 && errno == EAGAIN) return 0;
  if (got <= 0) throw SocketError{"the server has closed the connection"};
  return static_cast<std::size_t>(got);
}

std::size_t Socket::receive(std::span<char> space) {
  if (!tls_) return receive_raw(space);
  if (!has_buffered()) {
    const auto size = static_cast<int>(receive_raw(encrypted_));
    BIO_write(SSL_get_rbio(tls_.get()), encrypted_.data(), size);
  }
  std::size_t got = 0;
  if (SSL_read_ex(tls_.get(), space.data(), space.size(), &got) == 1) return got;
  if (SSL_get_error(tls_.get(), 0) == SSL_ERROR_WANT_READ) return 0;
  throw SocketError{"the server has closed the connection"};
}

bool Socket::has_buffered() const {
  return tls_ && (SSL_pending(tls_.get()) > 0 || BIO_ctrl_pending(SSL_get_rbio(tls_.get())) > 0);
}

}  // namespace quorate::bench
