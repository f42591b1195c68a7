#include "server/net/http1/http1_session.h"

#include <doctest/doctest.h>

#include "tests/unit/net/session_world.h"

using namespace quorate::net;
using namespace quorate::test;
using namespace std::chrono_literals;

namespace {

struct Fixture {
  void hear(std::string_view bytes) {
    session->on_bytes(bytes);
    flush();
  }
  void flush() {
    while (owner.dirty != nullptr) std::exchange(owner.dirty, nullptr)->flush();
  }
  void wait(std::chrono::milliseconds time) {
    timers.advance(static_cast<std::uint64_t>(time / TimerWheel::kTick) + 1);
    flush();
  }
  // What was sent, without the dates.
  [[nodiscard]] std::string sent() const {
    std::string out = transport.sent;
    for (auto at = out.find("Date: "); at != std::string::npos; at = out.find("Date: ")) {
      out.erase(at, out.find("\r\n", at) + 2 - at);
    }
    return out;
  }
  [[nodiscard]] bool is_closed() const { return transport.is_shut_down && owner.is_finished; }

  TimerWheel timers;
  Limits limits;
  Peer peer;
  FakeTransport transport;
  FakeOwner owner;
  Echo echo;
  std::unique_ptr<Session> session =
      make_http1_session(owner, transport, peer, echo, limits, timers);
};

std::string get(std::string_view path) {
  return "GET " + std::string{path} + " HTTP/1.1\r\nHost: h\r\n\r\n";
}

std::string ok(std::string_view body) {
  return "HTTP/1.1 200 OK\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
         std::string{body};
}

constexpr std::string_view kBad =
    "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n"
    "Content-Length: 15\r\n\r\n400 Bad Request";

}  // namespace

TEST_CASE("requests in any chunks give the same responses") {
  const std::string requests = get("/a?b") +
                               "POST /c HTTP/1.1\r\nHost: h\r\nContent-Length: 5\r\n\r\nGET /" +
                               "PUT /d HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: "
                               "chunked\r\n\r\n3\r\nabc\r\n2\r\nde\r\n0\r\n\r\n" +
                               get("http://other/e");
  const std::string responses =
      ok("GET h/a?b ") + ok("POST h/c? GET /") + ok("PUT h/d? abcde") + ok("GET other/e? ");
  for (std::size_t chunk = 1; chunk <= requests.size(); ++chunk) {
    CAPTURE(chunk);
    Fixture f;
    for (std::size_t at = 0; at < requests.size(); at += chunk) {
      f.hear(std::string_view{requests}.substr(at, chunk));
    }
    CHECK(f.sent() == responses);
    CHECK_FALSE(f.is_closed());
  }
}

TEST_CASE("a request without a body may end its lines with a bare LF, and is the last") {
  for (const std::string probe :
       {"GET /a HTTP/1.1\nHost: h\n\n", "GET /a HTTP/1.1\r\nHost: h\r\n\n",
        "GET /a HTTP/1.1\r\nA: b\r\nHost: h\nContent-Length: 0\r\n\r\n"}) {
    const std::string requests = get("/first") + probe + get("/after");
    for (std::size_t chunk = 1; chunk <= requests.size(); ++chunk) {
      CAPTURE(probe);
      CAPTURE(chunk);
      Fixture f;
      for (std::size_t at = 0; at < requests.size(); at += chunk) {
        f.hear(std::string_view{requests}.substr(at, chunk));
      }
      CHECK(f.sent() == ok("GET h/first? ") +
                            "HTTP/1.1 200 OK\r\nConnection: close\r\n"
                            "Content-Length: 9\r\n\r\nGET h/a? ");
      CHECK(f.is_closed());
    }
  }
}

TEST_CASE("responses keep the order of the requests, one at a time") {
  Fixture f;
  f.hear(get("/later") + get("/b"));
  CHECK(f.sent().empty());
  REQUIRE(f.echo.requests.size() == 1);
  f.echo.requests[0]->respond();
  f.flush();
  CHECK(f.sent() == ok("GET h/later? ") + ok("GET h/b? "));
}

TEST_CASE("a client that pipelines far ahead waits until it has read its responses") {
  Fixture f;
  f.hear(get("/later"));
  std::string ahead;
  std::size_t count = 0;
  for (; ahead.size() < 70'000; ++count) ahead += get("/x");
  f.hear(ahead);
  CHECK(f.transport.is_paused);
  f.echo.requests[0]->respond();
  f.flush();
  CHECK_FALSE(f.transport.is_paused);
  CHECK(f.echo.requests.size() == count + 1);
}

TEST_CASE("a malformed request gets one response, and nothing after it is read") {
  for (const std::string& bytes :
       {"hello\r\n\r\n" + get("/smuggled"), std::string{"hello\n"},
        "POST / HTTP/1.1\nHost: h\nContent-Length: 5\n\n" + get("/s"),
        "POST / HTTP/1.1\r\nHost: h\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n" + get("/s"),
        "GET / HTTP/1.1\nHost: h\nA: " + std::string(9000, 'a') + "\n\n",
        "POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 5\r\nContent-Length: 6\r\n\r\n" + get("/s"),
        "POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 0\r\nTransfer-Encoding: chunked\r\n\r\n" +
            get("/s")}) {
    CAPTURE(bytes);
    Fixture f;
    f.hear(bytes);
    CHECK(f.sent() == kBad);
    CHECK(f.is_closed());
    CHECK(f.echo.requests.empty());
    f.hear(get("/after"));
    CHECK(f.sent() == kBad);
  }
}

TEST_CASE("a request with a bad head and a bad body is refused once") {
  Fixture f;
  f.hear("POST /no-host HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nnonsense\r\n");
  CHECK(f.sent().starts_with("HTTP/1.1 400"));
  CHECK(f.sent().rfind("HTTP/1.1") == 0);
  CHECK(f.is_closed());
}

TEST_CASE("a held body waits until it is released, or until the response is complete") {
  Fixture f;
  f.hear("POST /a HTTP/1.1\r\nHost: h\r\nContent-Length: 4\r\n\r\nab");
  const auto request = f.echo.requests.at(0);
  request->exchange->hold_body(true);
  f.hear("cd" + get("/b"));
  CHECK(request->said == "POST h/a? ab");
  CHECK(f.transport.is_paused);
  SUBCASE("the handler releases the body") {
    request->exchange->hold_body(false);
    f.flush();
    CHECK(f.sent() == ok("POST h/a? abcd") + ok("GET h/b? "));
  }
  SUBCASE("the handler completes the response") {
    request->respond();
    f.flush();
    CHECK(f.sent() == ok("POST h/a? ab") + ok("GET h/b? "));
  }
}

TEST_CASE("an early response says whether the connection stays open (RFC 9112, 9.6)") {
  const std::pair<std::string, bool> bodies[] = {{"Content-Length: 200000", true},
                                                 {"Content-Length: 300000", false},
                                                 {"Transfer-Encoding: chunked", false}};
  for (const auto& each : bodies) {
    CAPTURE(each.first);
    Fixture f;
    f.hear("PUT /a HTTP/1.1\r\nHost: h\r\n" + each.first + "\r\n\r\n");
    f.echo.requests.at(0)->respond();
    f.flush();
    CHECK((f.sent().find("Connection: close") == std::string::npos) == each.second);
    f.hear(std::string(200'000, 'x') + get("/b"));
    CHECK(f.sent().ends_with(ok("GET h/b? ")) == each.second);
    CHECK(f.is_closed() != each.second);
  }
}

TEST_CASE("while the input is full, reads are short unless an upload is under way") {
  Fixture f;
  CHECK_FALSE(f.session->wants_short_read());
  f.hear("POST /a HTTP/1.1\r\nHost: h\r\nContent-Length: 4\r\n\r\nab");
  Exchange& exchange = *f.echo.requests.at(0)->exchange;
  Charge others{Use::input};
  others.set(exchange.holder(), f.echo.memory->limit());
  Charge reserved{Use::uploading};
  reserved.set(exchange.holder(), kOwnBytes);
  CHECK_FALSE(f.session->wants_short_read());
  reserved.clear();
  CHECK(f.session->wants_short_read());
  others.clear();
  CHECK_FALSE(f.session->wants_short_read());
}

TEST_CASE("only the rest of a body that is longer than any usual request is read in bulk") {
  Fixture f;
  const std::string part(1'500'000, 'a');
  f.hear("POST /later HTTP/1.1\r\nHost: h\r\nContent-Length: 4500000\r\n\r\n" + part);
  CHECK_FALSE(f.session->is_reading_bulk());
  f.hear(part);
  CHECK(f.session->is_reading_bulk());
  f.hear(part);
  CHECK_FALSE(f.session->is_reading_bulk());
}

TEST_CASE("a request that is cut off while it is served is cancelled") {
  Fixture f;
  f.hear(
      "POST /x HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\nnonsense\r\n");
  CHECK(f.echo.cancelled == 1);
  CHECK(f.sent() == kBad);
  CHECK(f.is_closed());
  f.echo.requests[0]->respond();  // harmless
}

TEST_CASE("an HTTP/1.0 connection ends after its response unless it asks for keep-alive") {
  Fixture f;
  f.hear("GET /a HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
  CHECK(f.sent() ==
        "HTTP/1.0 200 OK\r\nConnection: keep-alive\r\nContent-Length: 8\r\n\r\nGET /a? ");
  CHECK_FALSE(f.is_closed());
  f.hear("GET /b HTTP/1.0\r\n\r\n" + get("/c"));
  CHECK(f.sent().ends_with("Connection: close\r\nContent-Length: 8\r\n\r\nGET /b? "));
  CHECK(f.is_closed());
}

TEST_CASE("a client that expects 100 Continue gets it, except in HTTP/1.0 (RFC 9110, 10.1.1)") {
  for (const char* version : {"1.0", "1.1"}) {
    CAPTURE(version);
    Fixture f;
    f.hear("POST /a HTTP/" + std::string{version} +
           "\r\nHost: h\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
    CHECK(f.sent() == (std::string_view{version} == "1.1" ? "HTTP/1.1 100 Continue\r\n\r\n" : ""));
    f.hear("ab");
    CHECK(f.sent().ends_with("ab"));
  }
}

TEST_CASE("a stream is chunked, or ends with the connection if the client lacks chunks") {
  for (const bool is_new : {true, false}) {
    Fixture f;
    f.hear(is_new ? get("/later") : "GET /later HTTP/1.0\r\n\r\n");
    const auto exchange = f.echo.requests[0]->exchange;
    exchange->begin(200, {});
    exchange->write("ab");
    exchange->write(std::string(16, 'c'));
    exchange->write("");
    exchange->finish({});
    f.flush();
    CHECK(f.sent() ==
          (is_new ? "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n10\r\n" +
                        std::string(16, 'c') + "\r\n0\r\n\r\n"
                  : "HTTP/1.0 200 OK\r\nConnection: close\r\n\r\nab" + std::string(16, 'c')));
    CHECK(f.is_closed() == !is_new);
  }
}

TEST_CASE("a response to HEAD has the length of the body it leaves out") {
  Fixture f;
  f.hear("HEAD /a HTTP/1.1\r\nHost: h\r\n\r\n" + get("/b"));
  CHECK(f.sent() == "HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n" + ok("GET h/b? "));
}

TEST_CASE("a slow client gets the rest when it reads again, and the writer is told") {
  Fixture f;
  f.transport.capacity = 1000;
  f.hear(get("/later"));
  const auto exchange = f.echo.requests[0]->exchange;
  exchange->begin(200, {});
  exchange->write(std::string(Exchange::kBacklogBytes, 'x'));
  f.flush();
  CHECK(f.transport.sent.size() == 1000);
  CHECK(exchange->unsent_bytes() >= Exchange::kBacklogBytes - 1000);
  CHECK(f.echo.writable == 1);  // the 1000 bytes brought the backlog below its limit
  f.transport.capacity = std::string::npos;
  f.session->on_writable();
  f.flush();
  CHECK(exchange->unsent_bytes() == 0);
}

TEST_CASE("heads that never end and connections without requests are closed") {
  Fixture f;
  f.hear("GET / HT");
  f.wait(f.limits.header_timeout - 100ms);
  CHECK_FALSE(f.is_closed());
  f.wait(200ms);
  CHECK(f.is_closed());

  Fixture idle;
  idle.hear(get("/a"));
  idle.wait(idle.limits.idle_timeout - 100ms);
  CHECK_FALSE(idle.is_closed());
  idle.wait(200ms);
  CHECK(idle.is_closed());
}

TEST_CASE("a body may take any time while it grows, but a dribble is cut off") {
  for (const std::size_t step : {2000u, 20u}) {
    Fixture f;
    f.hear("PUT /a HTTP/1.1\r\nHost: h\r\nContent-Length: " + std::to_string(20 * step) +
           "\r\n\r\n");
    f.echo.requests[0]->exchange->limit_body_time();
    for (int part = 0; part < 20; ++part) {
      f.wait(f.limits.body_timeout / 2);
      f.hear(std::string(step, 'b'));
    }
    CHECK(f.sent().substr(9, 3) == (step == 2000 ? "200" : "408"));
  }
}

TEST_CASE("an unread response stays for the response timeout") {
  Fixture f;
  f.limits.response_timeout = 20s;
  f.transport.capacity = 10;
  f.hear(get("/a"));
  f.wait(f.limits.response_timeout - 1s);
  CHECK_FALSE(f.is_closed());
  f.wait(3s);
  CHECK(f.is_closed());
}

TEST_CASE("a client that only drains the kernel's buffer makes progress") {
  Fixture f;
  f.limits.response_timeout = 2s;
  f.transport.capacity = 10;
  f.hear(get("/later"));
  Charge socket{Use::socket};
  Holder& holder = f.echo.requests[0]->exchange->holder();
  f.echo.requests[0]->respond();
  for (std::size_t kibibytes = 60; kibibytes > 0; --kibibytes) {
    socket.set(holder, kibibytes * 1024);
    f.wait(1s);
  }
  CHECK_FALSE(f.is_closed());
}

// The owner of a finished session waits only a second for the client.
TEST_CASE("a connection does not finish before its last TLS record is in the socket") {
  Fixture f;
  f.transport.holds_last_record = true;
  f.hear("GET /a HTTP/1.0\r\n\r\n");
  f.wait(1min);
  CHECK_FALSE(f.is_closed());
  f.transport.holds_last_record = false;
  f.session->on_writable();
  f.flush();
  CHECK(f.is_closed());
}

TEST_CASE("a stopping server finishes the open requests and closes") {
  Fixture f;
  f.hear(get("/later"));
  f.session->drain(500ms);
  f.flush();
  CHECK_FALSE(f.is_closed());
  f.echo.requests[0]->respond();
  f.flush();
  CHECK(f.sent().find("Connection: close\r\n") != std::string::npos);
  CHECK(f.is_closed());
}

TEST_CASE("a client that has closed its side gets its response, unless the wait is unbounded") {
  Fixture one;
  one.hear(get("/later"));
  one.session->on_input_end();
  one.flush();
  CHECK(one.echo.cancelled == 0);
  one.echo.requests.front()->respond();
  one.flush();
  CHECK(one.sent().find("HTTP/1.1 200 OK") == 0);
  CHECK(one.is_closed());

  Fixture other;
  other.hear(get("/who-knows-when"));
  other.session->on_input_end();
  other.flush();
  CHECK(other.echo.cancelled == 1);
  CHECK(other.owner.is_finished);
}

TEST_CASE("a client's requests are cancelled when it disconnects") {
  Fixture f;
  f.hear(get("/later"));
  f.session->on_closed("reset");
  CHECK(f.echo.cancelled == 1);
  CHECK_FALSE(f.echo.requests[0]->exchange->is_open());
  f.echo.requests[0]->respond();
  CHECK(f.transport.sent.empty());
}

TEST_CASE("a request that crosses the stop of the server gets its response") {
  Fixture f;
  f.hear(get("/a"));
  f.session->drain(500ms);
  f.wait(400ms);
  CHECK_FALSE(f.is_closed());
  f.transport.sent.clear();
  f.hear(get("/b"));
  CHECK(f.sent().starts_with("HTTP/1.1 200 OK\r\nConnection: close\r\n"));
  CHECK(f.is_closed());
}

TEST_CASE("a server that stops closes an idle connection after the grace") {
  Fixture f;
  f.hear(get("/a"));
  f.session->drain(500ms);
  f.wait(500ms);
  CHECK(f.is_closed());
}

TEST_CASE("the application hears of a client that has closed its side and gets no response") {
  Fixture f;
  f.hear(get("/later"));
  f.session->on_input_end();
  f.flush();
  CHECK(f.echo.abandoned == 0);
  f.wait(200ms);
  CHECK(f.echo.abandoned == 1);
  f.echo.requests.front()->respond();
  f.flush();
  CHECK(f.sent().starts_with("HTTP/1.1 200 OK"));
}
