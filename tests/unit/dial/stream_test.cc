#include "common/dial/stream.h"

#include <optional>

#include <doctest/doctest.h>

#include "tests/unit/dial/listeners.h"

using namespace quorate;
using namespace quorate::dial;
using namespace quorate::test;

namespace {

// Records a stream's events, one letter each, and the bytes that it received.
struct Heard {
  std::string events;
  std::string received;
  Error error;
  std::optional<Stream> stream;

  Heard(EventLoop& loop, const Destination& to) {
    stream.emplace(loop, to, StreamOptions{},
                   Stream::Events{.opened = [this] { events += 'o'; },
                                  .received =
                                      [this](std::string_view bytes) {
                                        received += bytes;
                                        if (events.back() != 'r') events += 'r';
                                      },
                                  .written = [this] { events += 'w'; },
                                  .ended = [this] { events += 'e'; },
                                  .failed =
                                      [this](const Error& e) {
                                        error = e;
                                        events += 'f';
                                      }});
  }
};

}  // namespace

TEST_CASE("bytes go both ways until the other side closes") {
  EventLoop loop;
  const Listener listener{"127.0.0.1"};
  Heard heard{loop, {"localhost", std::to_string(listener.port()), {}}};
  CHECK(heard.stream->awaited().name.empty());
  loop.run_until([&] { return heard.events == "o"; });
  const int peer = listener.accept();
  std::string question = "question";
  heard.stream->write(question);
  CHECK(question.empty());
  loop.run_until([&] { return heard.events == "ow"; });
  char bytes[8];
  REQUIRE(::recv(peer, bytes, sizeof bytes, MSG_WAITALL) == 8);
  CHECK(std::string_view{bytes, 8} == "question");
  REQUIRE(::send(peer, "answer", 6, 0) == 6);
  ::close(peer);
  loop.run_until([&] { return heard.events == "owre"; });
  CHECK(heard.received == "answer");
}

TEST_CASE("a stream reports its current step, and the reason for a failure") {
  EventLoop loop;
  const SilentListener silent{"127.0.0.2"};
  Heard waiting{loop, {"127.0.0.2", std::to_string(silent.port()), {}}};
  loop.run_until([&] { return !waiting.stream->awaited().name.empty(); });
  CHECK(waiting.stream->awaited().name == "connect");
  CHECK(waiting.stream->awaited().failure == ConnectFailure::no_response);
  const auto failure = [&](const Destination& to) {
    const Heard heard{loop, to};
    loop.run_until([&] { return heard.events == "f"; });
    return heard.error.message;
  };
  CHECK(failure({"127.0.0.1", "", {}}) == "missing port in address");
  CHECK(failure({{}, {}, "/nosuch/socket"}) == "connect: no such file or directory");
  CHECK(failure({{}, {}, std::string(200, 'x')}) == "the socket's path is too long");
}

TEST_CASE("a stream may be destroyed in its own callback") {
  EventLoop loop;
  const Listener listener{"127.0.0.1"};
  std::optional<Stream> stream;
  bool is_told = false;
  stream.emplace(loop, Destination{"127.0.0.1", std::to_string(listener.port()), {}},
                 StreamOptions{},
                 Stream::Events{.opened =
                                    [&] {
                                      stream.reset();
                                      is_told = true;
                                    },
                                .received = nullptr,
                                .written = nullptr,
                                .ended = nullptr,
                                .failed = nullptr});
  loop.run_until([&] { return is_told; });
}
