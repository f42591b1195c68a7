#include "common/dial/stream.h"

#include <functional>
#include <optional>
#include <sys/un.h>
#include <thread>

#include <boost/asio/io_context.hpp>
#include <doctest/doctest.h>
#include <openssl/ssl.h>

#include "common/fs/descriptor.h"
#include "tests/support/peers/certificates.h"
#include "tests/unit/common/temp_dir.h"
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
  std::function<void()> written = [] {};
  std::optional<Stream> stream;

  Heard(EventLoop& loop, const Destination& to, StreamOptions options = {}) {
    stream.emplace(loop, to, std::move(options),
                   Stream::Events{.opened = [this] { events += 'o'; },
                                  .received =
                                      [this](std::string_view bytes) {
                                        received += bytes;
                                        if (events.back() != 'r') events += 'r';
                                      },
                                  .written =
                                      [this] {
                                        events += 'w';
                                        written();
                                      },
                                  .ended = [this] { events += 'e'; },
                                  .failed =
                                      [this](const Error& e) {
                                        error = e;
                                        events += 'f';
                                      }});
  }
};

// An open stream and its other end, which blocks. A unix socket has passed on all bytes when a send
// returns, so the number of events does not depend on timing.
class StreamPair {
 public:
  explicit StreamPair(bool has_tls) {
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    const std::string path = dir_.file("socket");
    path.copy(address.sun_path, sizeof address.sun_path - 1);
    const Descriptor listener{::socket(AF_UNIX, SOCK_STREAM, 0)};
    REQUIRE(::bind(listener.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
    REQUIRE(::listen(listener.get(), 1) == 0);
    heard.emplace(loop, Destination{{}, {}, path}, has_tls ? use_tls() : StreamOptions{});
    std::thread acceptor{[&] {
      socket_.emplace(::accept(listener.get(), nullptr, nullptr));
      if (!tls_) return;
      SSL_set_fd(tls_.get(), socket_->get());
      SSL_accept(tls_.get());
    }};
    loop.run_until([&] { return heard->events == "o"; });
    acceptor.join();
    loop.context().poll();  // reads the TLS session tickets
  }

  void send(std::string_view bytes) {
    const auto sent = tls_ ? SSL_write(tls_.get(), bytes.data(), static_cast<int>(bytes.size()))
                           : ::send(socket_->get(), bytes.data(), bytes.size(), 0);
    ENSURE(sent == std::ssize(bytes));
  }

  std::string receive(std::size_t size) {
    std::string bytes(size, '\0');
    for (std::size_t at = 0; at < size;) {
      const auto got = tls_ ? SSL_read(tls_.get(), &bytes[at], static_cast<int>(size - at))
                            : ::recv(socket_->get(), &bytes[at], size - at, 0);
      ENSURE(got > 0);
      at += static_cast<std::size_t>(got);
    }
    return bytes;
  }

  // Returns the number of events that the loop has handled. On a busy loop, each of them would
  // wait for all other connections.
  int events_until(const std::function<bool()>& is_done) {
    int count = -1;
    loop.run_until([&] {
      ++count;
      return is_done();
    });
    return count;
  }

  EventLoop loop;
  std::optional<Heard> heard;

 private:
  StreamOptions use_tls() {
    const Ca ca{dir_.path()};
    const CertificateFiles files = ca.issue("server");
    const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context{
        SSL_CTX_new(TLS_server_method()), SSL_CTX_free};
    SSL_CTX_use_certificate_file(context.get(), files.cert.c_str(), SSL_FILETYPE_PEM);
    SSL_CTX_use_PrivateKey_file(context.get(), files.key.c_str(), SSL_FILETYPE_PEM);
    tls_.reset(SSL_new(context.get()));
    TlsSettings settings;
    settings.ca_file = ca.cert();
    return {*make_tls_context(settings), "server", "http/1.1"};
  }

  TempDir dir_;
  std::optional<Descriptor> socket_;
  std::unique_ptr<SSL, decltype(&SSL_free)> tls_{nullptr, SSL_free};
};

std::string numbered_bytes(std::size_t size) {
  std::string bytes;
  while (bytes.size() < size) bytes += std::to_string(bytes.size());
  bytes.resize(size);
  return bytes;
}

// Nine TLS records. They fit into the default buffer of a unix socket.
constexpr std::size_t kRecordBytes = std::size_t{16} * 1024;
constexpr std::size_t kBurstBytes = 9 * kRecordBytes;
// Asio also counts an event if the socket becomes ready while no operation waits for it.
constexpr int kEventsMax = 2;

}  // namespace

TEST_CASE("a stream reads a burst in one event of the loop") {
  for (const bool has_tls : {false, true}) {
    CAPTURE(has_tls);
    StreamPair pair{has_tls};
    const std::string burst = numbered_bytes(kBurstBytes);
    pair.send(burst);
    CHECK(pair.events_until([&] { return pair.heard->received == burst; }) <= kEventsMax);
  }
}

TEST_CASE("a stream writes a series of chunks in one event of the loop") {
  for (const bool has_tls : {false, true}) {
    CAPTURE(has_tls);
    StreamPair pair{has_tls};
    const std::string burst = numbered_bytes(kBurstBytes);
    std::size_t given = 0;
    bool is_written = false;
    pair.heard->written = [&] {
      is_written = given == burst.size();
      if (is_written) return;
      std::string chunk = burst.substr(given, kRecordBytes);
      given += chunk.size();
      pair.heard->stream->write(chunk);
    };
    pair.heard->written();
    CHECK(pair.events_until([&] { return is_written; }) <= kEventsMax);
    CHECK((pair.receive(burst.size()) == burst));
  }
}

TEST_CASE("a stream moves more than its socket holds, in both directions") {
  for (const bool has_tls : {false, true}) {
    CAPTURE(has_tls);
    StreamPair pair{has_tls};
    const std::string bulk = numbered_bytes(5'000'000);
    std::string output = bulk;
    pair.heard->stream->write(output);
    const std::jthread echo{[&] { pair.send(pair.receive(bulk.size())); }};
    pair.loop.run_until([&] { return pair.heard->received.size() == bulk.size(); });
    CHECK((pair.heard->received == bulk));
    CHECK(pair.heard->events == "owr");
  }
}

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
