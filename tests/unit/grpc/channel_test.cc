#include "common/grpc/channel.h"

#include <cstdlib>

#include <doctest/doctest.h>

#include "common/grpc/unary.h"
#include "tests/support/peers/etcd_process.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/grpc/scripted_peer.h"

using namespace quorate;
using namespace std::chrono_literals;
using grpc::Call;
using grpc::CallOptions;
using grpc::Channel;
using grpc::ChannelOptions;
using test::ScriptedPeer;
using Session = ScriptedPeer::Session;

namespace {

constexpr const char* kMethod = "/p.S/M";

// The deadline is long enough for a slow machine. A passing test never waits for it.
CallOptions patient() {
  return {.deadline = std::chrono::steady_clock::now() + 60s, .metadata = {}};
}

ChannelOptions to(std::vector<std::string> endpoints) {
  ChannelOptions options;
  options.endpoints = std::move(endpoints);
  options.backoff_first = 1ms;
  options.backoff_max = 10ms;
  return options;
}

// An endpoint without a listener.
std::string unused_endpoint() {
  return "127.0.0.1:" + std::to_string(test::free_port());
}

// Responds to every call with the call's own message.
void echo(ScriptedPeer& peer) {
  peer.on_connect = [](Session& session) {
    session.h2().on_end = [&session](std::int32_t stream) {
      session.h2().respond(stream, session.h2().requests().at(stream).body.substr(5));
    };
  };
}

// Records the events of a call.
struct Told {
  std::vector<std::string> messages;
  std::optional<grpc::Finished> finished;
  bool has_headers = false;

  grpc::CallEvents events() {
    return {.headers = [this](const grpc::Metadata&) { has_headers = true; },
            .message = [this](std::string m) { messages.push_back(std::move(m)); },
            .finished = [this](grpc::Finished f) { finished = std::move(f); }};
  }
};

struct Fixture {
  EventLoop loop;
  Rng rng{1};

  Result<std::string> ask(Channel& channel, std::string_view text) {
    return call_unary(channel, kMethod, text, patient());
  }
  void wait(const std::function<bool()>& done) {
    REQUIRE(loop.run_until(done, std::chrono::steady_clock::now() + 60s));
  }
};

}  // namespace

TEST_CASE("a unary call works over TCP") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  echo(peer);
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  CHECK(fixture.ask(channel, "hello").value() == "hello");
  CHECK(fixture.ask(channel, "").value().empty());
  CHECK(channel.has_connection());
  CHECK(peer.connections() == 1);
}

TEST_CASE("a unary call works over a unix socket") {
  Fixture fixture;
  const TempDir dir;
  ScriptedPeer peer{fixture.loop, (dir.path() / "s").string()};
  echo(peer);
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  CHECK(fixture.ask(channel, "hello").value() == "hello");
}

TEST_CASE("a call carries its fields, deadline and metadata") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  grpc::Metadata seen;
  peer.on_connect = [&](Session& session) {
    session.h2().on_end = [&](std::int32_t stream) {
      seen = session.h2().requests().at(stream).headers;
      session.h2().respond(stream, "");
    };
  };
  Channel channel{fixture.loop, to({"http://" + peer.endpoint()}), fixture.rng};
  CallOptions options = patient();
  options.metadata = {{"token", "t.1"}};
  REQUIRE(call_unary(channel, kMethod, "x", options).has_value());
  CHECK(grpc::find(seen, ":path") == kMethod);
  CHECK(grpc::find(seen, ":authority") == peer.endpoint());
  CHECK(grpc::find(seen, "content-type") == "application/grpc");
  CHECK(grpc::find(seen, "te") == "trailers");
  CHECK(grpc::find(seen, "token") == "t.1");
  CHECK(grpc::find(seen, "grpc-timeout").value_or("").ends_with("u"));
}

TEST_CASE("dead endpoints are skipped, live ones take turns") {
  Fixture fixture;
  ScriptedPeer a{fixture.loop};
  ScriptedPeer b{fixture.loop};
  int count_a = 0;
  int count_b = 0;
  const auto counting = [](ScriptedPeer& peer, int& count) {
    peer.on_connect = [&count](Session& session) {
      session.h2().on_end = [&count, &session](std::int32_t stream) {
        ++count;
        session.h2().respond(stream, "");
      };
    };
  };
  counting(a, count_a);
  counting(b, count_b);
  Channel channel{fixture.loop, to({unused_endpoint(), a.endpoint(), b.endpoint()}), fixture.rng};
  REQUIRE(fixture.ask(channel, "x").has_value());
  fixture.wait([&] { return a.connections() == 1 && b.connections() == 1; });
  // The peers count. NOLINTNEXTLINE(bugprone-infinite-loop)
  while (count_a < 5 || count_b < 5) REQUIRE(fixture.ask(channel, "x").has_value());
  CHECK(std::abs(count_a - count_b) <= 2);
  const auto connection_errors = channel.connection_errors();
  REQUIRE(connection_errors.size() == 1);
  CHECK(connection_errors[0].error.message == "connect: connection refused");
}

TEST_CASE("without a live endpoint a call waits until its deadline") {
  Fixture fixture;
  Channel channel{fixture.loop, to({unused_endpoint(), unused_endpoint()}), fixture.rng};
  const auto result = call_unary(
      channel, kMethod, "x", {.deadline = std::chrono::steady_clock::now() + 50ms, .metadata = {}});
  REQUIRE(!result);
  CHECK(result.error() == Error{Code::deadline_exceeded, "context deadline exceeded"});
  CHECK(channel.connection_errors().size() == 2);
}

TEST_CASE("only calls that still wait count against the limit of waiting calls") {
  Fixture fixture;
  ChannelOptions options = to({unused_endpoint()});
  options.waiting_calls_max = 1;
  Channel channel{fixture.loop, options, fixture.rng};
  const auto code_of_call = [&] {
    const CallOptions brief{.deadline = std::chrono::steady_clock::now() + 20ms, .metadata = {}};
    return call_unary(channel, kMethod, "x", brief).error().code;
  };
  CHECK(code_of_call() == Code::deadline_exceeded);
  CHECK(code_of_call() == Code::deadline_exceeded);
  {
    const Call abandoned = channel.start(kMethod, patient(), {});
    CHECK(fixture.ask(channel, "x").error().code == Code::unavailable);
  }
  CHECK(code_of_call() == Code::deadline_exceeded);
}

TEST_CASE("a call that waits begins as soon as an endpoint comes to life") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop, ScriptedPeer::Voice::http2};
  echo(peer);
  const std::string endpoint = peer.endpoint();
  int refused = 0;
  peer.on_connect = [&](Session& session) {
    if (++refused < 4) {
      session.close();
      return;
    }
    session.h2().on_end = [&](std::int32_t stream) { session.h2().respond(stream, "at last"); };
  };
  Channel channel{fixture.loop, to({endpoint}), fixture.rng};
  CHECK(fixture.ask(channel, "x").value() == "at last");
}

TEST_CASE("a silent endpoint is not used") {
  Fixture fixture;
  ScriptedPeer silent{fixture.loop, ScriptedPeer::Voice::silent};
  ScriptedPeer live{fixture.loop};
  echo(live);
  Channel channel{fixture.loop, to({silent.endpoint(), live.endpoint()}), fixture.rng};
  for (int i = 0; i < 5; ++i) CHECK(fixture.ask(channel, "x").value() == "x");
}

TEST_CASE("an endpoint that stays silent is given up after the connect timeout") {
  Fixture fixture;
  ScriptedPeer silent{fixture.loop, ScriptedPeer::Voice::silent};
  ChannelOptions options = to({silent.endpoint()});
  options.connect_timeout = 20ms;
  Channel channel{fixture.loop, options, fixture.rng};
  Told told;
  const Call call = channel.start(kMethod, {}, told.events());
  fixture.wait([&] { return silent.connections() >= 3; });
  CHECK(!told.finished);
  CHECK(channel.connection_errors()[0].error.message == "the peer did not respond in time");
}

TEST_CASE("a deadline ends a call without a response, and tells the server") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  Session* session = nullptr;
  peer.on_connect = [&](Session& s) { session = &s; };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  const auto result = call_unary(
      channel, kMethod, "x", {.deadline = std::chrono::steady_clock::now() + 50ms, .metadata = {}});
  REQUIRE(!result);
  CHECK(result.error().code == Code::deadline_exceeded);
  fixture.wait([&] { return session->h2().requests().at(1).was_reset; });
}

TEST_CASE("a status alone, with a message, reaches the caller") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  peer.on_connect = [](Session& session) {
    session.h2().on_end = [&session](std::int32_t stream) {
      session.h2().send_only(stream, {{":status", "200"},
                                      {"content-type", "application/grpc"},
                                      {"grpc-status", "3"},
                                      {"grpc-message", "etcdserver: key is not provided"}});
    };
  };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  CHECK(fixture.ask(channel, "x").error() ==
        Error{Code::invalid_argument, "etcdserver: key is not provided"});
}

TEST_CASE("messages above the limits end the call on either side") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  peer.on_connect = [](Session& session) {
    session.h2().on_end = [&session](std::int32_t stream) {
      session.h2().respond(stream, std::string(101, 'a'));
    };
  };
  ChannelOptions options = to({peer.endpoint()});
  options.send_bytes_max = 10;
  options.receive_bytes_max = 100;
  Channel channel{fixture.loop, options, fixture.rng};
  CHECK(fixture.ask(channel, std::string(11, 'q')).error() ==
        Error{Code::resource_exhausted, "trying to send message larger than max (11 vs. 10)"});
  CHECK(fixture.ask(channel, std::string(10, 'q')).error() ==
        Error{Code::resource_exhausted, "grpc: received message larger than max (101 vs. 100)"});
}

TEST_CASE("a unary call with no response or with two responses fails") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  peer.on_connect = [](Session& session) {
    session.h2().on_end = [&session](std::int32_t stream) {
      session.h2().send_headers(stream);
      if (session.h2().requests().at(stream).body.ends_with("two")) {
        session.h2().send_message(stream, "1");
        session.h2().send_message(stream, "2");
      }
      session.h2().send_trailers(stream, {{"grpc-status", "0"}});
    };
  };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  CHECK(fixture.ask(channel, "none").error().code == Code::internal);
  CHECK(fixture.ask(channel, "two").error().code == Code::internal);
}

TEST_CASE("a refused call is sent again unnoticed, but not forever") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  int asked = 0;
  int refuse = 2;
  peer.on_connect = [&](Session& session) {
    session.h2().on_end = [&](std::int32_t stream) {
      ++asked;
      if (refuse-- > 0) {
        session.h2().reset(stream, 7);
      } else {
        session.h2().respond(stream, session.h2().requests().at(stream).body.substr(5));
      }
    };
  };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  CHECK(fixture.ask(channel, "again").value() == "again");
  CHECK(asked == 3);
  refuse = 1000;
  CHECK(fixture.ask(channel, "x").error().code == Code::unavailable);
  CHECK(asked == 8);
}

TEST_CASE("a server that sends GOAWAY finishes its running calls and gets no new ones") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  Session* first = nullptr;
  peer.on_connect = [&](Session& session) {
    if (first == nullptr) {
      first = &session;
      return;
    }
    session.h2().on_end = [&session](std::int32_t stream) { session.h2().respond(stream, "new"); };
  };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  Told told;
  Call running = channel.start(kMethod, patient(), told.events());
  running.end_sending();
  fixture.wait([&] { return first != nullptr && first->h2().requests().contains(1); });
  first->h2().go_away(1, 0, "");
  first->flush();
  CHECK(fixture.ask(channel, "x").value() == "new");
  first->h2().respond(1, "old");
  first->flush();
  fixture.wait([&] { return told.finished.has_value(); });
  CHECK(told.messages == std::vector<std::string>{"old"});
  CHECK(told.finished->is_ok());
  CHECK(peer.connections() == 2);
}

TEST_CASE("a connection that begins with GOAWAY takes no call, and uses up none of its attempts") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  constexpr int kRefusals = 8;
  peer.on_connect = [&](Session& session) {
    if (peer.connections() <= kRefusals) session.h2().go_away(0, 0, "");
    session.h2().on_end = [&session](std::int32_t stream) { session.h2().respond(stream, "up"); };
  };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  const auto response = fixture.ask(channel, "x");
  REQUIRE(response.has_value());
  CHECK(*response == "up");
  CHECK(peer.connections() == kRefusals + 1);
}

TEST_CASE("a lost connection ends its calls as unavailable, and the next call gets a new one") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  int losses = 1;
  peer.on_connect = [&](Session& session) {
    session.h2().on_end = [&](std::int32_t stream) {
      if (losses-- > 0) {
        session.close();
      } else {
        session.h2().respond(stream, "back");
      }
    };
  };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  const auto lost = fixture.ask(channel, "x");
  REQUIRE(!lost);
  CHECK(lost.error().code == Code::unavailable);
  CHECK(lost.error().message.starts_with("error reading from server"));
  CHECK(fixture.ask(channel, "x").value() == "back");
}

TEST_CASE("hostile bytes end the connection, and the channel goes on with the next") {
  for (const std::string& bytes :
       {std::string{"HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n"},
        std::string(500, '\xff'), std::string(500, '\0')}) {
    Fixture fixture;
    ScriptedPeer hostile{fixture.loop, ScriptedPeer::Voice::silent};
    hostile.on_connect = [&](Session& session) { session.send_raw(bytes); };
    ScriptedPeer live{fixture.loop};
    echo(live);
    Channel channel{fixture.loop, to({hostile.endpoint(), live.endpoint()}), fixture.rng};
    CHECK(fixture.ask(channel, "x").value() == "x");
    fixture.wait([&] { return hostile.connections() >= 2; });
    CHECK(!channel.connection_errors().empty());
  }
}

TEST_CASE("a bidirectional stream carries messages both ways until both sides end it") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  peer.on_connect = [](Session& session) {
    session.h2().on_headers = [&](std::int32_t stream) { session.h2().send_headers(stream); };
    session.h2().on_data = [&](std::int32_t stream) {
      const auto& body = session.h2().requests().at(stream).body;
      session.h2().send_message(stream, "heard " + std::to_string(body.size()));
    };
    session.h2().on_end = [&](std::int32_t stream) {
      session.h2().send_trailers(stream, {{"grpc-status", "0"}});
    };
  };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  Told told;
  Call call = channel.start(kMethod, {}, told.events());
  for (int i = 1; i <= 3; ++i) {
    call.send("12345");
    fixture.wait([&] { return told.messages.size() == static_cast<std::size_t>(i); });
    CHECK(told.messages.back() == "heard " + std::to_string(i * 10));
  }
  CHECK(told.has_headers);
  CHECK(!call.is_finished());
  call.end_sending();
  fixture.wait([&] { return told.finished.has_value(); });
  CHECK(told.finished->is_ok());
  CHECK(call.is_finished());
}

TEST_CASE("several streams run at once over one connection, and one cancelled leaves the others") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  Session* session = nullptr;
  peer.on_connect = [&](Session& s) {
    session = &s;
    s.h2().on_headers = [&](std::int32_t stream) { s.h2().send_headers(stream); };
  };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  Told one;
  Told two;
  Call first = channel.start(kMethod, {}, one.events());
  Call second = channel.start(kMethod, {}, two.events());
  fixture.wait([&] { return one.has_headers && two.has_headers; });
  CHECK(peer.connections() == 1);
  first.cancel();
  fixture.wait([&] { return one.finished.has_value(); });
  CHECK(one.finished->status == Error{Code::cancelled, "context canceled"});
  session->h2().send_message(3, "still here");
  session->flush();
  fixture.wait([&] { return !two.messages.empty(); });
  fixture.wait([&] { return session->h2().requests().at(1).was_reset; });
  second = Call{};
  fixture.wait([&] { return session->h2().requests().at(3).was_reset; });
  CHECK(!two.finished);
}

TEST_CASE("a held call gets no callbacks until it is released") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  peer.on_connect = [](Session& session) {
    session.h2().on_headers = [&](std::int32_t stream) {
      session.h2().send_headers(stream);
      for (int i = 0; i < 50; ++i) session.h2().send_message(stream, std::string(100'000, 'h'));
      session.h2().send_trailers(stream, {{"grpc-status", "0"}});
    };
  };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  Told held;
  Call call;
  grpc::CallEvents events = held.events();
  events.message = [&](std::string message) {
    held.messages.push_back(std::move(message));
    call.hold();
  };
  call = channel.start(kMethod, {}, std::move(events));
  std::size_t releases = 0;
  while (!held.finished) {
    fixture.wait([&] { return held.messages.size() > releases || held.finished; });
    CHECK(held.messages.size() <= releases + 1);
    ++releases;
    call.release();
  }
  CHECK(held.messages.size() == 50);
}

TEST_CASE("a silent server is pinged, and given up if it does not respond") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop, ScriptedPeer::Voice::silent};
  peer.on_connect = [](Session& session) { session.send_raw(session.h2().take_output()); };
  ChannelOptions options = to({peer.endpoint()});
  options.keepalive_time = 5ms;
  options.keepalive_timeout = 5ms;
  Channel channel{fixture.loop, options, fixture.rng};
  Told told;
  const Call call = channel.start(kMethod, {}, told.events());
  fixture.wait([&] { return told.finished.has_value(); });
  CHECK(told.finished->status ==
        Error{Code::unavailable, "keepalive ping failed to receive ACK within timeout"});
}

TEST_CASE("a server that responds to pings keeps its calls") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  Session* session = nullptr;
  peer.on_connect = [&](Session& s) { session = &s; };
  ChannelOptions options = to({peer.endpoint()});
  options.keepalive_time = 5ms;
  options.keepalive_timeout = 60s;
  Channel channel{fixture.loop, options, fixture.rng};
  Told told;
  const Call call = channel.start(kMethod, {}, told.events());
  fixture.wait([&] { return session != nullptr && session->h2().pings() >= 5; });
  CHECK(!told.finished);
}

TEST_CASE("a channel may be destroyed in one of its callbacks") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  echo(peer);
  auto channel = std::make_unique<Channel>(fixture.loop, to({peer.endpoint()}), fixture.rng);
  bool is_told = false;
  Call call = start_unary(*channel, kMethod, "x", {}, [&](Result<std::string>) {
    channel.reset();
    is_told = true;
  });
  Call other = start_unary(*channel, kMethod, "y", {}, [&](Result<std::string>) {
    CHECK(false);  // dropped with the channel
  });
  fixture.wait([&] { return is_told; });
  fixture.loop.post([&] { is_told = false; });
  fixture.wait([&] { return !is_told; });
}

TEST_CASE("a call may end itself in one of its callbacks") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  Session* session = nullptr;
  peer.on_connect = [&](Session& s) {
    session = &s;
    s.h2().on_headers = [&](std::int32_t stream) {
      s.h2().send_headers(stream);
      s.h2().send_message(stream, "1");
      s.h2().send_message(stream, "2");
    };
  };
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  int told = 0;
  Call call;
  call = channel.start(kMethod, {},
                       {.headers = nullptr,
                        .message =
                            [&](std::string) {
                              ++told;
                              call = Call{};
                            },
                        .finished = [&](grpc::Finished) { CHECK(false); }});
  fixture.wait([&] { return told > 0; });
  fixture.wait([&] { return session->h2().requests().at(1).was_reset; });
  CHECK(told == 1);
}

TEST_CASE("a thousand concurrent calls all get their responses") {
  Fixture fixture;
  ScriptedPeer peer{fixture.loop};
  echo(peer);
  Channel channel{fixture.loop, to({peer.endpoint()}), fixture.rng};
  std::vector<Call> calls;
  int responded = 0;
  for (int i = 0; i < 1000; ++i) {
    calls.push_back(start_unary(channel, kMethod, std::to_string(i), {},
                                [&responded, i](Result<std::string> response) {
                                  CHECK(response.value() == std::to_string(i));
                                  ++responded;
                                }));
  }
  fixture.wait([&] { return responded == 1000; });
  CHECK(peer.connections() == 1);
}
