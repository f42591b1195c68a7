#include "server/net/listen.h"

#include <algorithm>
#include <cstring>
#include <stdexcept>
#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/local/stream_protocol.hpp>

#include "common/text/port_range.h"

namespace quorate::net {
namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

[[noreturn]] void refuse(const Address& address, const std::string& why) {
  const std::string where =
      address.is_unix ? "unix " + address.host : "tcp " + address.host + ":" + address.port;
  throw std::runtime_error{"listen " + where + ": " + why};
}

tcp::endpoint resolve(const Address& address, Acceptor& acceptor) {
  if (is_port_too_large(address.port)) refuse(address, std::string{kPortIsTooLarge});
  error_code error;
  tcp::resolver resolver{acceptor.get_executor()};
  const auto found = resolver.resolve(address.host, address.port, tcp::resolver::passive, error);
  if (error) refuse(address, error.message());
  // "localhost" may be both; etcd listens on 127.0.0.1 then.
  for (const auto& entry : found) {
    if (entry.endpoint().address().is_v4()) return entry.endpoint();
  }
  return found.begin()->endpoint();
}

error_code bind(const Endpoint& endpoint, Acceptor& acceptor) {
  error_code error;
  if (!acceptor.is_open()) acceptor.open(endpoint.protocol(), error);
  if (!error) acceptor.bind(endpoint, error);
  if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
  return error;
}

error_code bind_tcp(const tcp::endpoint& endpoint, Acceptor& acceptor) {
  error_code error;
  acceptor.open(endpoint.protocol(), error);
  if (!error) acceptor.set_option(asio::socket_base::reuse_address{true}, error);
  if (!error && endpoint.address().is_v6() && endpoint.address().is_unspecified()) {
    acceptor.set_option(asio::ip::v6_only{false}, error);
  }
  return error ? error : bind(endpoint, acceptor);
}

// An IPv6 socket also accepts IPv4 clients. A machine without IPv6 falls back to IPv4.
error_code bind_any(const tcp::endpoint& endpoint, Acceptor& acceptor) {
  const tcp::endpoint both{asio::ip::address_v6::any(), endpoint.port()};
  const error_code error = bind_tcp(both, acceptor);
  const bool has_no_v6 = error == asio::error::address_family_not_supported ||
                         error == boost::system::errc::address_not_available;
  if (!has_no_v6 || endpoint.address().is_v6()) return error;
  error_code ignored;
  acceptor.close(ignored);
  return bind_tcp(endpoint, acceptor);
}

tcp::endpoint tcp_form(const Endpoint& endpoint) {
  tcp::endpoint out;
  std::memcpy(out.data(), endpoint.data(), std::min(out.capacity(), endpoint.size()));
  out.resize(endpoint.size());
  return out;
}

}  // namespace

std::uint16_t listen_on(const Address& address, Acceptor& acceptor) {
  if (address.is_unix) {
    ::unlink(address.host.c_str());  // left over from a process that was killed
    const asio::local::stream_protocol::endpoint endpoint{address.host};
    if (const error_code error = bind(endpoint, acceptor)) refuse(address, error.message());
    return 0;
  }
  const tcp::endpoint endpoint = resolve(address, acceptor);
  const error_code error = endpoint.address().is_unspecified() ? bind_any(endpoint, acceptor)
                                                               : bind_tcp(endpoint, acceptor);
  if (error) refuse(address, error.message());
  error_code ignored;
  return tcp_form(acceptor.local_endpoint(ignored)).port();
}

std::string name_of(const Endpoint& endpoint) {
  const int family = endpoint.protocol().family();
  if (family != AF_INET && family != AF_INET6) return "@";
  const tcp::endpoint from = tcp_form(endpoint);
  const auto port = std::to_string(from.port());
  if (from.address().is_v4()) return from.address().to_string() + ":" + port;
  const asio::ip::address_v6 address = from.address().to_v6();
  if (!address.is_v4_mapped()) return "[" + address.to_string() + "]:" + port;
  return make_address_v4(asio::ip::v4_mapped, address).to_string() + ":" + port;
}

}  // namespace quorate::net
