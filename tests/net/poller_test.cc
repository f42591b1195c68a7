#include "server/net/loop/poller.h"

#include <deque>
#include <functional>
#include <optional>
#include <sys/socket.h>
#include <unistd.h>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <doctest/doctest.h>

namespace quorate::net {
namespace {

// A polled socket with a client at its other end.
struct PolledPair final : PolledSocket::User {
  explicit PolledPair(Poller& poller) {
    std::array<int, 2> ends{};
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) == 0);
    socket.emplace(poller, ends[0], *this);
    client.emplace(poller, ends[1], *this);
    wait_for(kReadable);
  }
  void wait_for(Readiness wanted) { REQUIRE_FALSE(socket->wait_for(wanted).failed()); }
  void send() { REQUIRE(::write(client->descriptor(), "x", 1) == 1); }
  void on_ready(Readiness ready) override {
    told.push_back(ready);
    if (then) then();
  }

  std::optional<PolledSocket> socket;
  std::optional<PolledSocket> client;
  std::vector<Readiness> told;
  std::function<void()> then;
};

struct PollerWorld {
  // Polls once and serves the ready sockets. False if the loop would sleep.
  bool look() {
    if (context.poll_one() == 0) return false;
    while (poller.serve_one()) continue;
    return true;
  }

  boost::asio::io_context context;
  Poller poller{context};
};

TEST_CASE_FIXTURE(PollerWorld, "a socket is reported for as long as it has input") {
  PolledPair pair{poller};
  CHECK_FALSE(look());
  pair.send();
  look();
  look();
  CHECK(pair.told == std::vector{kReadable, kReadable});
  char byte = 0;
  REQUIRE(::read(pair.socket->descriptor(), &byte, 1) == 1);
  CHECK_FALSE(look());
  pair.wait_for(kReadable | kWritable);
  look();
  CHECK(pair.told == std::vector{kReadable, kReadable, kWritable});
}

TEST_CASE_FIXTURE(PollerWorld, "a client that leaves a paused socket does not wake the loop") {
  PolledPair pair{poller};
  pair.wait_for(0);
  pair.client->close();
  CHECK_FALSE(look());
  pair.wait_for(kReadable);
  look();
  CHECK(pair.told == std::vector{kReadable});
}

TEST_CASE_FIXTURE(PollerWorld, "a new socket does not get the event of one that was in its place") {
  PolledPair one{poller};
  PolledPair other{poller};
  const auto replace = [&](PolledPair& pair) {
    pair.socket.emplace(poller, ::socket(AF_UNIX, SOCK_DGRAM, 0), pair);
    pair.wait_for(kReadable);
  };
  one.then = [&] { replace(other); };
  other.then = [&] { replace(one); };
  one.send();
  other.send();
  look();
  CHECK(one.told.size() + other.told.size() == 1);
}

TEST_CASE_FIXTURE(PollerWorld, "busy sockets take turns when one look cannot hold them all") {
  std::deque<PolledPair> pairs;
  for (int i = 0; i < 100; ++i) pairs.emplace_back(poller).send();
  look();
  look();
  for (const PolledPair& pair : pairs) CHECK_FALSE(pair.told.empty());
}

}  // namespace
}  // namespace quorate::net
