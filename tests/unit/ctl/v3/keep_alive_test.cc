#include "ctl/v3/client/keep_alive.h"

#include <doctest/doctest.h>

#include "tests/unit/ctl/v3/stream_server.h"

using namespace quorate;
using namespace quorate::ctl;
using namespace quorate::ctl::v3;

namespace {

using Server = StreamServer<pb::LeaseKeepAliveRequest>;

pb::LeaseKeepAliveResponse lasting(std::int64_t seconds) {
  pb::LeaseKeepAliveResponse response;
  response.set_id(7);
  response.set_ttl(seconds);
  return response;
}

}  // namespace

TEST_CASE("a lease is renewed before it expires, until the server no longer knows it") {
  EventLoop loop;
  Server server{loop};
  int asked_count = 0;
  server.on_request = [&](const Server::Asked& asked) {
    CHECK(asked.request.id() == 7);
    // The client renews after a third of the TTL, so the machine may stall for four seconds.
    Server::respond(asked, lasting(++asked_count < 3 ? 6 : 0));
  };
  const auto client = server.client(loop);
  int renewed = 0;
  std::optional<Error> end;
  const KeepAlive keep_alive{
      *client,
      7,
      {},
      {.renewed = [&](const pb::LeaseKeepAliveResponse&, BootTime) { ++renewed; },
       .failed = [&](const Error& error) { end = error; }}};
  loop.run_until([&] { return end.has_value(); });
  CHECK(is_lease_gone(*end));
  CHECK(renewed == 2);
  CHECK(asked_count == 3);
}

TEST_CASE("a lease without a response is not gone, and a late renewal counts from its request") {
  EventLoop loop;
  Server server{loop};
  std::optional<Server::Asked> held;
  server.on_request = [&](const Server::Asked& asked) {
    if (asked.is_first) return Server::respond(asked, lasting(1));
    held.emplace(asked);
  };
  const auto client = server.client(loop);
  std::vector<BootTime> sent;
  std::optional<Error> failure;
  const BootTime began = BootClock::now();
  const KeepAlive keep_alive{
      *client,
      7,
      std::chrono::seconds{60},
      {.renewed = [&](const pb::LeaseKeepAliveResponse&, BootTime at) { sent.push_back(at); },
       .failed = [&](const Error& error) { failure = error; }}};
  loop.run_until([&] { return held.has_value(); });
  const BootTime received = BootClock::now();
  loop.run_until([&] { return failure.has_value(); });
  CHECK(BootClock::now() - began >= std::chrono::seconds{1});
  CHECK(!is_lease_gone(*failure));
  Server::respond(*held, lasting(1));
  held->session.flush();
  loop.run_until([&] { return sent.size() == 2; });
  CHECK(sent[1] <= received);
}

TEST_CASE("a single keep-alive renews the lease once, and then closes the stream") {
  EventLoop loop;
  Server server{loop};
  std::int64_t seconds = 100;
  server.on_request = [&](const Server::Asked& asked) { Server::respond(asked, lasting(seconds)); };
  const auto client = server.client(loop);
  CHECK(keep_alive_once(*client, 7)->ttl() == 100);
  seconds = 0;
  const auto gone = keep_alive_once(*client, 7);
  REQUIRE(gone.has_error());
  CHECK(gone.error().message == "etcdserver: requested lease not found");
}
