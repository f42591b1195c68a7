#include "server/net/connections/socket_transport.h"

#include <array>
#include <functional>
#include <string>
#include <sys/socket.h>

#include <doctest/doctest.h>

#include "common/fs/descriptor.h"
#include "common/sys/transfer_slice.h"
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

struct CountingReader final : TransportUser {
  [[nodiscard]] bool is_reading_bulk() const override { return is_bulk; }
  void on_bytes(std::string_view bytes) override { received(bytes.size()); }
  void on_writable() override {}
  void on_closed(const std::string& why) override { FAIL_CHECK("closed: " << why); }

  bool is_bulk = false;
  std::function<void(std::size_t)> received;
};

TEST_CASE("a long body is read in slices, and other input one buffer at a time") {
  for (const bool is_bulk : {false, true}) {
    Loop loop;
    TimerWheel timers;
    std::array<int, 2> ends{};
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) == 0);
    const Descriptor client{ends[1]};
    const auto transport = make_transport({loop.context(), {AF_UNIX, 0}, ends[0]},
                                          make_plain_wire(ends[0]), loop, timers, nullptr);
    // The client replaces what was read, so the socket never runs empty.
    const std::string buffer(loop.scratch().size(), 'a');
    const auto send = [&] { REQUIRE(::send(client.get(), buffer.data(), buffer.size(), 0) > 0); };
    std::size_t bytes_of_first_event = 0;
    CountingReader reader;
    reader.is_bulk = is_bulk;
    reader.received = [&](std::size_t bytes) {
      bytes_of_first_event += bytes;
      send();
      loop.stop();
    };
    send();
    transport->start(reader);
    loop.run();
    CHECK(bytes_of_first_event == (is_bulk ? TransferSlice::kBytesMin : buffer.size()));
  }
}

}  // namespace
}  // namespace quorate::net
