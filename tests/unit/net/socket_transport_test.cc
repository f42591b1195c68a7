#include "server/net/connections/socket_transport.h"

#include <array>
#include <functional>
#include <string>
#include <sys/socket.h>

#include <doctest/doctest.h>

#include "common/fs/descriptor.h"
#include "server/net/loop/loop.h"
#include "server/net/loop/timer_wheel.h"

namespace quorate::net {
namespace {

struct WaitingSender final : TransportUser {
  void on_bytes(std::string_view /*bytes*/) override {}
  void on_writable() override { writable(); }
  void on_closed(const std::string& why) override { FAIL_CHECK("closed: " << why); }

  std::function<void()> writable;
};

TEST_CASE("a long response gives way to other work, although the socket would take all of it") {
  Loop loop;
  TimerWheel timers;
  std::array<int, 2> ends{};
  REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) == 0);
  const Descriptor client{ends[1]};
  StreamSocket socket{loop.context(), {AF_UNIX, 0}, ends[0]};
  socket.set_option(StreamSocket::send_buffer_size{1 << 20});
  const auto transport =
      make_transport(std::move(socket), make_plain_wire(ends[0]), loop, timers, nullptr);
  WaitingSender sender;
  transport->start(sender);

  std::string response(300'000, 'a');
  response.back() = 'z';
  std::string_view unsent{response};
  std::string received;
  const auto send = [&] {
    unsent.remove_prefix(transport->write(unsent));
    std::string bytes(response.size(), '\0');
    const auto got = ::recv(client.get(), bytes.data(), bytes.size(), 0);
    if (got > 0) received.append(bytes, 0, static_cast<std::size_t>(got));
    if (unsent.empty()) loop.stop();
  };
  sender.writable = [&] { loop.post(send); };
  loop.post([&] {
    send();
    CHECK(!received.empty());
    CHECK(!unsent.empty());
  });
  loop.run();
  CHECK((received == response));
}

}  // namespace
}  // namespace quorate::net
