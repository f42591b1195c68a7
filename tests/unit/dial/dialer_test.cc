#include "common/dial/dialer.h"

#include <latch>
#include <optional>

#include <doctest/doctest.h>

#include "tests/unit/dial/listeners.h"

using namespace quorate;
using namespace quorate::dial;
using namespace quorate::test;
using namespace std::chrono_literals;

namespace {

using Response = std::optional<Result<Dialer::Connected>>;

// Returns the IP address at the other end of the connection, and closes the socket.
std::string peer_of(int socket) {
  sockaddr_in in{};
  socklen_t size = sizeof in;
  ::getpeername(socket, reinterpret_cast<sockaddr*>(&in), &size);
  ::close(socket);
  return ::inet_ntoa(in.sin_addr);
}

Response dial_all(EventLoop& loop, const Addresses& addresses) {
  Response response;
  const Dialer dialer{loop, addresses,
                      [&](Result<Dialer::Connected> result) { response = std::move(result); }};
  loop.run_until([&] { return response.has_value(); });
  return response;
}

std::string families(const Addresses& addresses) {
  std::string text;
  for (const auto& address : alternate_families(addresses)) {
    text += address.family() == AF_INET ? '4' : '6';
  }
  return text;
}

SocketAddress address_of(sa_family_t family) {
  sockaddr_storage bytes{};
  bytes.ss_family = family;
  return {&bytes, sizeof bytes};
}

}  // namespace

TEST_CASE("IPv4 and IPv6 take turns, in the system's order (RFC 8305 §4)") {
  const SocketAddress four = address_of(AF_INET);
  const SocketAddress six = address_of(AF_INET6);
  CHECK(families({six, six, six, four, four}) == "64646");
  CHECK(families({four, six, six}) == "466");
  CHECK(families({four, four}) == "44");
}

TEST_CASE("an address that drops packets does not keep the next one from being reached") {
  EventLoop loop;
  const Listener good{"127.0.0.3"};
  const SilentListener silent{"127.0.0.2", good.port()};
  const auto began = std::chrono::steady_clock::now();
  const Response response = dial_all(loop, {loopback_address("127.0.0.2", good.port()),
                                            loopback_address("127.0.0.3", good.port())});
  REQUIRE(response->has_value());
  CHECK((*response)->family == AF_INET);
  CHECK(peer_of((*response)->descriptor) == "127.0.0.3");
  CHECK(std::chrono::steady_clock::now() - began >= 250ms);  // the head start of the first one
}

TEST_CASE("an address that refuses is followed by the next one at once") {
  EventLoop loop;
  const Listener good{"127.0.0.3"};
  std::optional<Listener> closed{"127.0.0.2"};
  const auto refusing = loopback_address("127.0.0.2", closed->port());
  closed.reset();
  const Response response = dial_all(loop, {refusing, loopback_address("127.0.0.3", good.port())});
  REQUIRE(response->has_value());
  CHECK(peer_of((*response)->descriptor) == "127.0.0.3");
  const Response none = dial_all(loop, {refusing, refusing});
  CHECK(none->error() ==
        Error{Code::unavailable, "connect: connection refused", ConnectFailure::refused});
}

TEST_CASE("a cancelled dialer does not call its callback") {
  EventLoop loop;
  const SilentListener silent{"127.0.0.2"};
  bool is_called = false;
  {
    const Dialer dialer{loop,
                        {loopback_address("127.0.0.2", silent.port())},
                        [&](const Result<Dialer::Connected>&) { is_called = true; }};
    loop.run_until([] { return false; }, std::chrono::steady_clock::now() + 1ms);
  }
  loop.run_until([] { return false; }, std::chrono::steady_clock::now() + 1ms);
  CHECK(!is_called);
}

TEST_CASE("a blocking call is abandoned together with its thread") {
  const auto silence = std::make_shared<std::latch>(1);
  const auto over = std::make_shared<std::latch>(1);
  {
    EventLoop loop;
    bool is_called = false;
    const BlockingCall<int> call{loop,
                                 [silence, over]() -> Result<int> {
                                   silence->wait();
                                   over->count_down();
                                   return 1;
                                 },
                                 [&](const Result<int>&) { is_called = true; }};
    CHECK(!loop.run_until([&] { return is_called; }, std::chrono::steady_clock::now() + 1ms));
  }
  silence->count_down();  // the loop is gone
  over->wait();
}

TEST_CASE("a name resolves to the system's addresses, and an address resolves to itself") {
  EventLoop loop;
  std::optional<Result<Addresses>> response;
  const auto lookup = look_up(loop, "localhost", "2379", [&](Result<Addresses> addresses) {
    response = std::move(addresses);
  });
  loop.run_until([&] { return response.has_value(); });
  REQUIRE(response->has_value());
  CHECK(!(*response)->empty());
  CHECK(parse_address("127.0.0.1", "2379")->front().family() == AF_INET);
  CHECK(parse_address("::1", "2379")->front().family() == AF_INET6);
  CHECK(!parse_address("localhost", "2379").has_value());
}

TEST_CASE("a port above 65535 does not wrap around") {
  CHECK(parse_address("127.0.0.1", "65535").has_value());
  for (const char* port : {"65536", "67915", "99999999999999999999"}) {
    CHECK(parse_address("127.0.0.1", port).error().message.starts_with("the port is above 65535"));
  }
}
