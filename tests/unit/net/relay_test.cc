// Two loops in one thread: the test decides which one runs.
#include <map>
#include <sstream>

#include <boost/asio/io_context.hpp>
#include <doctest/doctest.h>

#include "common/rng.h"
#include "server/net/loop/loop.h"
#include "server/net/threads/relay_back.h"
#include "server/net/threads/relay_front.h"
#include "tests/unit/common/test_seed.h"
#include "tests/unit/net/holding_client.h"

using namespace quorate::net;

namespace {

// Stands in for a session's exchange, and records the output as text.
struct Socket final : Exchange {
  void respond(int status, const HeaderLines& headers, std::string body) override {
    begin(status, headers);
    said += body + " end";
  }
  void begin(int status, const HeaderLines& headers) override {
    said += std::to_string(status);
    add(headers);
  }
  void write(std::string chunk) override {
    unsent += chunk.size();
    said += chunk;
  }
  void finish(const HeaderLines& trailers) override {
    add(trailers);
    said += " end";
  }
  void reset(ResetCode code) override {
    said += " reset " + std::to_string(static_cast<int>(code));
  }
  void take_over() override { said += "taken over"; }
  void limit_body_time() override { said += "soon "; }
  void response_may_last() override { said += "late "; }
  void hold_body(bool is_held) override { said += is_held ? "held " : "released "; }
  [[nodiscard]] std::size_t unsent_bytes() const override { return unsent; }
  [[nodiscard]] bool is_open() const override { return true; }
  [[nodiscard]] TimerWheel& timers() override { return wheel; }
  [[nodiscard]] Holder& holder() const override { return *client.holder; }

  void add(const HeaderLines& lines) {
    for (const auto& line : lines)
      said.append(" ").append(line.name).append("=").append(line.value);
  }

  quorate::test::HoldingClient client;
  TimerWheel wheel;
  std::string said;
  std::size_t unsent = 0;
};
using SocketPtr = boost::intrusive_ptr<Socket>;

// Records the request. The test responds through `exchange`.
struct Responding final : Responder {
  Responding(const RequestHead& head, ExchangePtr x)
      : exchange{std::move(x)}, address{head.peer->address} {
    heard.append(head.method).append(" ").append(head.authority).append(head.path);
    heard.append("?").append(head.query).append(" ").append(head.headers->find("token"));
    heard.append(head.peer->common_name).append(head.peer->is_tls ? " tls" : " plain");
  }
  void on_body(std::string_view bytes) override { heard.append(" ").append(bytes); }
  void on_end() override { heard += " end"; }
  void on_writable() override { ++writable; }
  void on_cancelled() override { ++cancelled; }

  ExchangePtr exchange;
  std::string address;
  std::string heard;
  int writable = 0;
  int cancelled = 0;
};
using RespondingPtr = boost::intrusive_ptr<Responding>;

struct Desk final : Application {
  ResponderPtr open(const RequestHead& head, ExchangePtr exchange) override {
    last = new Responding{head, std::move(exchange)};
    answerers[std::string{head.path}] = last;
    return last;
  }
  RespondingPtr last;
  std::map<std::string, RespondingPtr> answerers;
};

struct Relayed {
  ~Relayed() { back.cancel_all(); }  // an open request and its responder own each other

  ResponderPtr open(const std::string& path, const SocketPtr& socket) {
    Headers headers;
    headers.add("token", "t1");
    RequestHead head;
    head.method = "POST";
    head.path = path;
    head.query = "q";
    head.authority = "host";
    head.headers = &headers;
    head.peer = &peer;
    return front.open(head, socket);
  }
  // Delivers the connections' messages to the application.
  void let_application_hear() {
    to_application.flush();
    executor.context().poll();
    back.end_turn();
  }
  void let_connections_hear() {
    to_connections.flush();
    connections.context().poll();
  }

  Peer peer{"1.2.3.4:5", true, "cn"};
  Loop executor;
  Loop connections;
  TimerWheel timers;
  Desk desk;
  Channel to_connections{connections, [this](MessageBatch& batch) { front.take(batch); }};
  Channel to_application{executor, [this](MessageBatch& batch) { back.take(batch); }};
  RelayBack back{desk, timers, to_connections};
  RelayFront front{desk.account(), to_application};
};

}  // namespace

TEST_CASE("requests and responses arrive on the other loop as they were made") {
  Relayed relay;
  const SocketPtr socket{new Socket};
  const ResponderPtr responder = relay.open("/path", socket);
  responder->on_body("some");
  responder->on_end();
  relay.let_application_hear();
  const RespondingPtr answerer = relay.desk.last;
  CHECK(answerer->heard == "POST host/path?q t1cn tls some end");
  CHECK(answerer->address == "1.2.3.4:5");
  SUBCASE("in one piece") {
    answerer->exchange->respond(404, {{"a", "b"}}, " body");
  }
  SUBCASE("in pieces") {
    answerer->exchange->begin(404, {{"a", "b"}});
    answerer->exchange->write(" body");
    answerer->exchange->finish({});
  }
  CHECK_FALSE(answerer->exchange->is_open());
  CHECK(socket->said.empty());
  relay.let_connections_hear();
  CHECK(socket->said == "404 a=b body end");
}

TEST_CASE("a chunk is charged to its connection while it is between the loops") {
  Relayed relay;
  const SocketPtr socket{new Socket};
  const ResponderPtr responder = relay.open("/", socket);
  relay.let_application_hear();
  relay.desk.last->exchange->respond(200, {}, std::string(4096, 'x'));
  CHECK(socket->holder().bytes(Use::output) == 4096);
  relay.let_connections_hear();
  CHECK(socket->holder().total() == 0);
}

TEST_CASE("the connection hears when the application holds and releases a body") {
  Relayed relay;
  const SocketPtr socket{new Socket};
  const ResponderPtr responder = relay.open("/", socket);
  relay.let_application_hear();
  relay.desk.last->exchange->hold_body(true);
  relay.desk.last->exchange->hold_body(false);
  relay.let_connections_hear();
  CHECK(socket->said == "held released ");
}

TEST_CASE("a long body stops until the application has had the chance to hold it") {
  for (const bool holds : {false, true}) {
    Relayed relay;
    const SocketPtr socket{new Socket};
    const ResponderPtr request = relay.open("/a", socket);
    relay.let_application_hear();
    request->on_body(std::string(kUnaskedBodyBytes, 'v'));
    CHECK(socket->said == "held ");
    if (holds) relay.desk.last->exchange->hold_body(true);
    relay.let_application_hear();
    relay.let_connections_hear();
    CHECK(socket->said == (holds ? "held held " : "held released "));
  }
}

TEST_CASE("a writer stops while the client reads nothing, and hears when it may go on") {
  Relayed relay;
  const SocketPtr socket{new Socket};
  const ResponderPtr responder = relay.open("/", socket);
  relay.let_application_hear();
  const RespondingPtr answerer = relay.desk.last;
  answerer->exchange->begin(200, {});
  answerer->exchange->write(std::string(Exchange::kBacklogBytes, 'x'));
  relay.let_connections_hear();
  relay.let_application_hear();
  CHECK(answerer->exchange->unsent_bytes() == Exchange::kBacklogBytes);
  CHECK(answerer->writable == 0);
  socket->unsent = 0;
  responder->on_writable();
  relay.let_application_hear();
  CHECK(answerer->exchange->unsent_bytes() == 0);
  CHECK(answerer->writable == 1);
}

TEST_CASE("a writer sees that a client reads on, though the backlog is still there") {
  constexpr std::size_t kLeft = 3 * Exchange::kBacklogBytes;
  Relayed relay;
  const SocketPtr socket{new Socket};
  const ResponderPtr responder = relay.open("/", socket);
  relay.let_application_hear();
  const RespondingPtr answerer = relay.desk.last;
  answerer->exchange->begin(200, {});
  answerer->exchange->write(std::string(kLeft + 2000, 'x'));
  relay.let_connections_hear();
  for (const std::size_t left : {kLeft + 2000, kLeft + 1000, kLeft}) {
    socket->unsent = left;
    socket->wheel.advance(std::chrono::seconds{1} / TimerWheel::kTick);
    relay.let_application_hear();
    CHECK(answerer->exchange->unsent_bytes() == left);
  }
  CHECK(answerer->writable == 0);
  responder->on_cancelled();
  CHECK(socket->wheel.armed() == 0);
}

namespace {

// Each body is the path of its request. Checks that the responder got no other request's body.
void check_heard(const Responding& answerer, const std::string& path) {
  std::istringstream words{answerer.heard};
  for (std::string word; words >> word;) {
    if (word.front() == '/') CHECK(word == path);
  }
}

void mix_requests(std::uint64_t seed) {
  CAPTURE(seed);  // QUORATE_SEED=... repeats it
  quorate::Rng rng{seed};
  const auto random = [&] { return rng.next(); };
  Relayed relay;
  struct Open {
    SocketPtr socket;
    ResponderPtr responder;
    bool is_gone = false;
  };
  std::map<std::string, Open> requests;
  int next = 0;
  for (int step = 0; step < 2'000; ++step) {
    const auto pick = [&](auto& all) {
      return std::next(all.begin(), static_cast<std::ptrdiff_t>(random() % all.size()));
    };
    switch (random() % 6) {
      case 0: {
        const std::string path = "/" + std::to_string(next++);
        const SocketPtr socket{new Socket};
        requests[path] = {socket, relay.open(path, socket)};
        break;
      }
      case 1:
        if (!requests.empty()) {
          const auto at = pick(requests);
          at->second.responder->on_body(at->first);
        }
        break;
      case 2:
        if (requests.empty()) break;
        if (Open& open = pick(requests)->second; !open.is_gone && open.socket->said.empty()) {
          open.is_gone = true;
          open.responder->on_cancelled();
        }
        break;
      case 3:
        if (!relay.desk.answerers.empty()) {
          const auto at = pick(relay.desk.answerers);
          check_heard(*at->second, at->first);
          at->second->exchange->respond(200, {}, at->first);
          relay.desk.answerers.erase(at);
        }
        break;
      case 4:
        relay.let_application_hear();
        break;
      case 5:
        relay.let_connections_hear();
        break;
    }
  }
  relay.let_application_hear();
  for (const auto& [path, answerer] : relay.desk.answerers) {
    answerer->exchange->respond(200, {}, path);
    CHECK(answerer->cancelled == (requests[path].is_gone ? 1 : 0));
  }
  relay.let_connections_hear();
  for (const auto& [path, open] : requests) {
    CHECK(open.socket->said == (open.is_gone ? "" : "200" + path + " end"));
  }
}

}  // namespace

TEST_CASE("requests stay separate, whichever side ends them and whatever else is under way") {
  for (const std::uint64_t seed : quorate::test_seeds(50)) mix_requests(seed);
}
