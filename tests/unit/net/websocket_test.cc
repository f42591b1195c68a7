#include "server/net/websocket/websocket.h"

#include <string>
#include <utility>

#include <doctest/doctest.h>

#include "server/net/http1/http1_session.h"
#include "tests/unit/net/session_world.h"

using namespace quorate::net;
using namespace quorate::test;
using namespace std::literals;

namespace {

// A frame as a client sends it, with a mask that changes every byte.
std::string masked(unsigned first, std::string_view payload) {
  constexpr std::string_view kMask = "\x37\xfa\x21\x3d";
  std::string out{static_cast<char>(first)};
  const auto size = payload.size();
  if (size < 126) {
    out += static_cast<char>(0x80 | size);
  } else if (size <= 0xffff) {
    out += {'\xfe', static_cast<char>(size >> 8), static_cast<char>(size)};
  } else {
    out += "\xff\0\0\0\0\0"s;
    out += {static_cast<char>(size >> 16), static_cast<char>(size >> 8), static_cast<char>(size)};
  }
  out += kMask;
  for (std::size_t i = 0; i < size; ++i) out += static_cast<char>(payload[i] ^ kMask[i % 4]);
  return out;
}

std::string close_frame(unsigned code) {
  return {'\x88', '\x02', static_cast<char>(code >> 8), static_cast<char>(code)};
}

// The key is the example of RFC 6455 §1.3.
constexpr std::string_view kKeyField = "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";

// An HTTP/1.1 session whose request becomes a WebSocket around an Echo request.
struct WebsocketWorld final : Application {
  explicit WebsocketWorld(WebsocketInput i = WebsocketInput::many,
                          std::string_view fields = kKeyField)
      : input{i} {
    hear(
        "GET /later HTTP/1.1\r\nHost: h\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
        "Sec-WebSocket-Version: 13\r\n" +
        std::string{fields} + "\r\n");
    handshake = sent();
  }

  ResponderPtr open(const RequestHead& head, ExchangePtr exchange) override {
    ResponderPtr websocket = websockets.open(head, exchange, input, [&](ExchangePtr inner) {
      ResponderPtr responder = echo.open(head, std::move(inner));
      request().said.clear();
      if (input == WebsocketInput::one) request().path = "/at-once";
      return responder;
    });
    if (websocket == nullptr) exchange->respond(400, {}, {});
    return websocket;
  }

  void hear(std::string_view bytes, std::size_t chunk_bytes = 1'000'000) {
    for (std::size_t at = 0; at < bytes.size(); at += chunk_bytes) {
      session->on_bytes(bytes.substr(at, chunk_bytes));
    }
  }
  // The output since the last call.
  std::string sent() {
    while (owner.dirty != nullptr) std::exchange(owner.dirty, nullptr)->flush();
    return std::exchange(transport.sent, {});
  }
  Echo::Request& request() { return *echo.requests.at(0); }

  WebsocketInput input;
  Websockets websockets;
  TimerWheel timers;
  Limits limits;
  Peer peer;
  FakeTransport transport;
  FakeOwner owner;
  Echo echo;
  std::unique_ptr<Session> session =
      make_http1_session(owner, transport, peer, *this, limits, timers);
  std::string handshake;
};

}  // namespace

TEST_CASE("a WebSocket follows the examples of RFC 6455 §1.3 and §5.7") {
  WebsocketWorld world;
  CHECK(world.handshake.starts_with("HTTP/1.1 101 "));
  CHECK(world.handshake.find("Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n") !=
        std::string::npos);
  world.hear("\x81\x85\x37\xfa\x21\x3d\x7f\x9f\x4d\x51\x58"sv);
  CHECK(world.request().said == "Hello\n");
  world.hear("\x89\x85\x37\xfa\x21\x3d\x7f\x9f\x4d\x51\x58"sv);
  CHECK(world.sent() == "\x8a\x05Hello");

  Exchange& exchange = *world.request().exchange;
  exchange.write("Hel");
  exchange.write("lo\n" + std::string(256, 'x') + "\n");
  CHECK(world.sent() == "\x81\x05Hello\x81\x7e\x01\x00"s + std::string(256, 'x'));
  exchange.write(std::string(65536, 'x') + "\n");
  CHECK(world.sent() == "\x81\x7f\x00\x00\x00\x00\x00\x01\x00\x00"s + std::string(65536, 'x'));
  exchange.finish({});
  CHECK(world.sent() == close_frame(1000));
  CHECK(world.owner.is_finished);
  CHECK(world.echo.cancelled == 0);
}

TEST_CASE("an invalid handshake leaves the response to the caller") {
  for (const std::string& fields : {""s, "Sec-WebSocket-Key: " + std::string(100, 'k') + "\r\n",
                                    "Sec-WebSocket-Key: " + std::string(70'000, 'k') + "\r\n",
                                    std::string{kKeyField} + "Content-Length: 0\r\n"}) {
    const WebsocketWorld world{WebsocketInput::many, fields};
    CHECK(world.handshake.starts_with("HTTP/1.1 400 "));
    CHECK(world.echo.requests.empty());
  }
}

TEST_CASE("messages of every size arrive, in frames and in chunks of every size") {
  const std::string large(70'000, 'l');
  const std::string middle(200, 'm');
  const std::string all = masked(0x81, "") + masked(0x82, middle) + masked(0x01, "in ") +
                          masked(0x89, "ping") + masked(0x00, "three ") + masked(0x8a, "pong") +
                          masked(0x80, "frames") + masked(0x81, large) +
                          masked(0x88, "\x03\xe9 bye") + "what follows is not looked at";
  const std::string lines = "\n" + middle + "\nin three frames\n" + large + "\n";
  for (const std::size_t chunk : {1, 2, 3, 7, 13, 4096, 5000, 1'000'000}) {
    CAPTURE(chunk);
    WebsocketWorld world;
    world.hear(all, chunk);
    CHECK(world.request().said == lines);
    CHECK(world.sent() == "\x8a\x04ping" + close_frame(1001));
    CHECK(world.echo.cancelled == 1);
    CHECK(world.owner.is_finished);
  }
}

TEST_CASE("a response may end the WebSocket while more messages wait") {
  for (const std::string& rest : {""s, masked(0x81, "b"), masked(0x88, ""), "\x81\x05junk..."s}) {
    WebsocketWorld world{WebsocketInput::one};
    world.hear(masked(0x81, "a") + rest);
    CHECK(world.sent() == "\x81\x01"s + "a" + close_frame(1000));
    CHECK(world.owner.is_finished);
  }
}

TEST_CASE("a frame that RFC 6455 forbids closes the WebSocket") {
  const std::initializer_list<std::pair<std::string, unsigned>> cases{
      {"\x81\x05", 1002},                             // no mask
      {masked(0xc1, ""), 1002},                       // a reserved bit
      {masked(0x83, ""), 1002},                       // an unknown opcode
      {masked(0x8b, ""), 1002},                       // an unknown control opcode
      {masked(0x09, ""), 1002},                       // a fragmented ping
      {masked(0x89, std::string(126, 'p')), 1002},    // a ping that is too long
      {masked(0x80, ""), 1002},                       // a continuation without a message
      {masked(0x01, "a") + masked(0x81, ""), 1002},   // a new message inside another
      {masked(0x88, "x"), 1002},                      // half a close code
      {masked(0x81, "\xff"), 1007},                   // text that is not UTF-8
      {"\x81\xff\x80\0\0\0\0\0\0\0\0\0\0\0"s, 1009},  // a length with the top bit set
  };
  for (const auto& [bytes, code] : cases) {
    for (const std::size_t chunk : {1, 1000}) {
      WebsocketWorld world;
      world.hear(bytes, chunk);
      CHECK(world.sent() == close_frame(code));
      CHECK(world.echo.cancelled == 1);
      CHECK(world.owner.is_finished);
    }
  }
}

TEST_CASE("a WebSocket whose client reads nothing stops its writer and its input") {
  WebsocketWorld world;
  world.transport.capacity = 0;
  Exchange& exchange = *world.request().exchange;
  exchange.write(std::string(Exchange::kBacklogBytes, 'x') + "\n");
  CHECK(exchange.unsent_bytes() > Exchange::kBacklogBytes);
  world.hear(masked(0x81, std::string(70'000, 'l')));
  CHECK(world.sent().empty());
  CHECK(world.transport.is_paused);
  CHECK(world.request().said.empty());

  world.transport.capacity = std::string::npos;
  world.session->on_writable();
  CHECK(world.sent().size() == 10 + Exchange::kBacklogBytes);
  CHECK(world.echo.writable == 1);
  CHECK_FALSE(world.transport.is_paused);
  CHECK(world.request().said.size() == 70'001);
}

TEST_CASE("a WebSocket is not read while its request is held") {
  WebsocketWorld world;
  for (const bool is_held : {true, false}) {
    world.request().exchange->hold_body(is_held);
    CHECK(world.sent().empty());
    CHECK(world.transport.is_paused == is_held);
  }
  world.hear(masked(0x81, "next"));
  CHECK(world.request().said == "next\n");
}
