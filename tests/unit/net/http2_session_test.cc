#include "server/net/http2/http2_session.h"

#include <algorithm>
#include <map>
#include <vector>

#include <doctest/doctest.h>
#include <nghttp2/nghttp2.h>

#include "tests/unit/net/session_world.h"

using namespace quorate::net;
using namespace quorate::test;
using namespace std::chrono_literals;

namespace {

std::string_view text_of(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

enum class Pings : std::uint8_t { responded, ignored };

// An HTTP/2 client made with nghttp2.
class Client {
 public:
  struct Response {
    std::map<std::string, std::string> fields;
    std::string body;
    bool is_over = false;
    std::uint32_t error = 0;
  };

  explicit Client(Pings acknowledges_pings) {
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_frame_recv_callback(
        callbacks, [](nghttp2_session*, const nghttp2_frame* frame, void* user) {
          self(user).received(*frame);
          return 0;
        });
    nghttp2_session_callbacks_set_on_header_callback(
        callbacks, [](nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name,
                      std::size_t name_size, const std::uint8_t* value, std::size_t value_size,
                      std::uint8_t, void* user) {
          self(user).responses[frame->hd.stream_id].fields[std::string{text_of(name, name_size)}] =
              text_of(value, value_size);
          return 0;
        });
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
        callbacks, [](nghttp2_session*, std::uint8_t, std::int32_t id, const std::uint8_t* data,
                      std::size_t size, void* user) {
          self(user).responses[id].body += text_of(data, size);
          return 0;
        });
    nghttp2_session_callbacks_set_on_stream_close_callback(
        callbacks, [](nghttp2_session*, std::int32_t id, std::uint32_t error, void* user) {
          self(user).responses[id].is_over = true;
          self(user).responses[id].error = error;
          return 0;
        });
    nghttp2_option* options = nullptr;
    nghttp2_option_new(&options);
    nghttp2_option_set_no_auto_ping_ack(options, acknowledges_pings == Pings::ignored ? 1 : 0);
    nghttp2_option_set_max_send_header_block_length(options, 16 << 20);
    nghttp2_session_client_new2(&session_, callbacks, this, options);
    nghttp2_option_del(options);
    nghttp2_session_callbacks_del(callbacks);
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, nullptr, 0);
  }
  ~Client() { nghttp2_session_del(session_); }
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  std::int32_t ask(std::string_view method, std::string_view path, std::string_view extra = {}) {
    const auto field = [](std::string_view name, std::string_view value) {
      const auto* n = reinterpret_cast<const std::uint8_t*>(name.data());
      const auto* v = reinterpret_cast<const std::uint8_t*>(value.data());
      return nghttp2_nv{const_cast<std::uint8_t*>(n), const_cast<std::uint8_t*>(v), name.size(),
                        value.size(), NGHTTP2_NV_FLAG_NONE};
    };
    std::vector<nghttp2_nv> head{field(":method", method), field(":scheme", "http"),
                                 field(":authority", "h"), field(":path", path)};
    if (!extra.empty()) head.push_back(field("x-extra", extra));
    nghttp2_data_provider body{};
    body.read_callback = [](nghttp2_session*, std::int32_t, std::uint8_t* out, std::size_t capacity,
                            std::uint32_t* flags, nghttp2_data_source*, void* user) {
      const std::size_t size = std::min(capacity, self(user).body_bytes);
      std::fill_n(out, size, 'b');
      if ((self(user).body_bytes -= size) == 0) *flags |= NGHTTP2_DATA_FLAG_EOF;
      return static_cast<ssize_t>(size);
    };
    return nghttp2_submit_request(session_, nullptr, head.data(), head.size(),
                                  method == "PUT" ? &body : nullptr, nullptr);
  }
  void ping() { nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, nullptr); }

  std::string output() {
    std::string out;
    const std::uint8_t* bytes = nullptr;
    for (auto size = nghttp2_session_mem_send(session_, &bytes); size > 0;
         size = nghttp2_session_mem_send(session_, &bytes)) {
      out += text_of(bytes, static_cast<std::size_t>(size));
    }
    return out;
  }
  void hear(std::string_view bytes) {
    const auto* data = reinterpret_cast<const std::uint8_t*>(bytes.data());
    REQUIRE(nghttp2_session_mem_recv(session_, data, bytes.size()) ==
            static_cast<ssize_t>(bytes.size()));
  }

  std::map<std::int32_t, Response> responses;
  std::size_t body_bytes = 0;  // of a PUT, still to be sent
  int pings = 0;
  std::vector<std::int32_t> last_streams;  // of each GOAWAY
  std::string goodbye;                     // the reason in GOAWAY

 private:
  static Client& self(void* user) { return *static_cast<Client*>(user); }
  void received(const nghttp2_frame& frame) {
    if (frame.hd.type == NGHTTP2_PING && (frame.hd.flags & NGHTTP2_FLAG_ACK) == 0) ++pings;
    if (frame.hd.type == NGHTTP2_GOAWAY) {
      last_streams.push_back(frame.goaway.last_stream_id);
      goodbye = text_of(frame.goaway.opaque_data, frame.goaway.opaque_data_len);
    }
  }

  nghttp2_session* session_ = nullptr;
};

struct Http2World {
  explicit Http2World(Limits l = {}, Pings pings = Pings::responded, bool is_tls = false)
      : limits{l}, peer{"client", is_tls, {}}, client{pings} {
    talk();
  }

  // Passes bytes both ways until both sides are silent.
  void talk() {
    while (true) {
      while (owner.dirty != nullptr) std::exchange(owner.dirty, nullptr)->flush();
      client.hear(std::exchange(transport.sent, {}));
      const std::string output = client.output();
      if (output.empty()) return;
      for (std::size_t at = 0; at < output.size(); at += bytes_at_once) {
        session->on_bytes(std::string_view{output}.substr(at, bytes_at_once));
      }
    }
  }
  void wait(std::chrono::milliseconds time) {
    for (auto ticks = time / TimerWheel::kTick; ticks > 0; --ticks) {
      timers.advance(1);
      talk();
    }
  }
  [[nodiscard]] bool is_closed() const { return owner.is_finished; }

  std::size_t bytes_at_once = 1 << 20;
  TimerWheel timers;
  Limits limits;
  Peer peer;
  FakeTransport transport;
  FakeOwner owner;
  Echo echo;
  Client client;
  std::unique_ptr<Session> session =
      make_http2_session(owner, transport, peer, echo, limits, timers);
};

Limits keepalive(std::chrono::milliseconds interval, std::chrono::milliseconds timeout) {
  Limits limits;
  limits.keepalive_interval = interval;
  limits.keepalive_timeout = timeout;
  return limits;
}

}  // namespace

TEST_CASE("a held body stops after one window, and other streams go on") {
  Http2World world;
  const std::size_t window = world.limits.stream_window_bytes;
  world.client.body_bytes = 8 * window;
  world.client.ask("PUT", "/later");
  world.session->on_bytes(world.client.output());
  const auto request = world.echo.requests.at(0);
  request->exchange->hold_body(true);
  const auto other = world.client.ask("GET", "/other");
  world.talk();
  CHECK(world.client.responses[other].body == "GET h/other? ");
  // The first window, and the update that was submitted before the hold.
  CHECK(world.client.body_bytes >= 6 * window);

  request->exchange->hold_body(false);
  world.talk();
  CHECK(request->said.size() == std::string_view{"PUT h/later? "}.size() + 8 * window);
  CHECK_FALSE(world.is_closed());
}

TEST_CASE("a connection that fills the input gets narrow windows, and each body still arrives") {
  constexpr std::size_t kBodyBytes = 4 << 20;
  Http2World world;
  const auto begin_held = [&] {
    world.client.body_bytes = kBodyBytes;
    world.client.ask("PUT", "/later");
    world.session->on_bytes(world.client.output());
    world.echo.requests.back()->exchange->hold_body(true);
    world.talk();
    return kBodyBytes - world.client.body_bytes;
  };
  const auto release = [&] {
    world.echo.requests.back()->exchange->hold_body(false);
    world.talk();
    CHECK(world.client.body_bytes == 0);
  };
  CHECK(begin_held() >= world.limits.stream_window_bytes);
  Charge input{Use::input};
  input.set(world.echo.requests.back()->exchange->holder(), 2 << 20);
  world.client.ask("GET", "/");
  world.talk();
  std::swap(world.echo.requests.front(), world.echo.requests.back());
  release();  // its window has become negative meanwhile
  CHECK(begin_held() <= 2048);
  release();

  input.clear();
  world.client.ask("GET", "/");
  world.talk();
  CHECK(begin_held() >= world.limits.stream_window_bytes);
}

TEST_CASE("a connection is charged for its streams and its unsent output, until it ends") {
  Http2World world;
  const Account& account = *world.echo.memory;
  const std::size_t idle = account.total();
  for (int i = 0; i < 10; ++i) world.client.ask("GET", "/later");
  world.talk();
  CHECK(account.total() >= idle + 10 * 2048);
  world.transport.capacity = 0;
  world.echo.requests.back()->exchange->respond(200, {}, std::string(1 << 20, 'x'));
  world.talk();
  CHECK(account.bytes(Use::output) >= 1 << 20);
  world.session->on_closed({});
  CHECK(account.total() == 0);
}

TEST_CASE("a connection is cheap to close only while its unsent output is that of watches") {
  Http2World world;
  world.client.ask("GET", "/later");
  world.client.ask("GET", "/later");
  world.talk();
  Exchange& watch = *world.echo.requests.at(0)->exchange;
  const Holder& holder = watch.holder();
  watch.mark_as_watch();
  watch.begin(200, {});
  watch.write(std::string(1 << 20, 'e'));
  CHECK(holder.is_only_watching());
  world.echo.requests.at(1)->exchange->respond(200, {}, std::string(1 << 20, 'l'));
  CHECK_FALSE(holder.is_only_watching());
  world.talk();
  CHECK(holder.is_only_watching());
  watch.finish({});
  world.talk();
  CHECK_FALSE(holder.is_only_watching());
}

TEST_CASE("an unread response ends after the response timeout, and an unread watch stays") {
  for (const bool is_complete : {true, false}) {
    Http2World world{{.response_timeout = 20s}};
    world.client.ask("GET", "/later");
    world.talk();
    world.transport.capacity = 0;
    Exchange& exchange = *world.echo.requests.back()->exchange;
    exchange.begin(200, {});
    exchange.write(std::string(1 << 20, 'x'));
    if (is_complete) exchange.finish({});
    world.wait(19s);
    CHECK(exchange.is_open());
    world.wait(3s);
    CHECK(exchange.is_open() != is_complete);
    CHECK(world.is_closed() == is_complete);
  }
}

TEST_CASE("an idle client that responds to pings stays, however the two times relate") {
  for (const auto& [interval, timeout] : {std::pair{2000ms, 5000ms}, std::pair{5000ms, 2000ms}}) {
    Http2World world{keepalive(interval, timeout)};
    world.wait(60s);
    CHECK_FALSE(world.is_closed());
    CHECK(world.client.pings >= 60s / interval - 1);
    CHECK(world.client.pings <= 60s / interval);
  }
}

TEST_CASE("a client that ignores a ping is dropped, and only silence since the ping counts") {
  Http2World world{keepalive(2000ms, 5000ms), Pings::ignored};
  world.wait(1000ms);
  world.client.ask("GET", "/a");
  world.talk();
  world.wait(1950ms);
  CHECK(world.client.pings == 0);
  world.wait(100ms);
  CHECK(world.client.pings == 1);
  world.wait(4900ms);
  CHECK_FALSE(world.is_closed());
  world.wait(200ms);
  CHECK(world.is_closed());
}

TEST_CASE("a slow upload gets a frame every few seconds, for the client's keepalive") {
  Http2World world;
  world.client.body_bytes = 100'000;
  world.client.ask("PUT", "/later");
  const std::string upload = world.client.output();
  constexpr std::size_t kBytesPerSecond = 10'000;
  int silent_seconds = 0;
  for (std::size_t at = 0; at < upload.size(); at += kBytesPerSecond) {
    world.timers.advance(static_cast<std::uint64_t>(std::chrono::seconds{1} / TimerWheel::kTick));
    world.session->on_bytes(std::string_view{upload}.substr(at, kBytesPerSecond));
    world.session->flush();
    silent_seconds = world.transport.sent.empty() ? silent_seconds + 1 : 0;
    CHECK(silent_seconds <= 2);
    world.client.hear(std::exchange(world.transport.sent, {}));
  }
  CHECK(world.echo.requests.at(0)->said.size() > 100'000);
  CHECK_FALSE(world.is_closed());
}

TEST_CASE("a client that pings too often is cut off, but not over TLS (as in etcd)") {
  for (const bool is_tls : {false, true}) {
    Http2World world{{}, Pings::responded, is_tls};
    world.client.ask("GET", "/later");
    for (int i = 0; i < 10 && !world.is_closed(); ++i) {
      world.client.ping();
      world.wait(1000ms);
    }
    CHECK(world.is_closed() == !is_tls);
    CHECK(world.client.goodbye == (is_tls ? "" : "too_many_pings"));
  }
}

TEST_CASE("a response to HEAD leaves its body out") {
  Http2World world;
  const auto head = world.client.ask("HEAD", "/a");
  const auto get = world.client.ask("GET", "/a");
  const auto piecemeal = world.client.ask("HEAD", "/later");
  world.talk();
  const auto exchange = world.echo.requests[2]->exchange;
  exchange->begin(200, {});
  exchange->write("body");
  exchange->finish({});
  world.talk();
  auto& responses = world.client.responses;
  CHECK(responses[get].body == "GET h/a? ");
  for (const auto id : {head, piecemeal}) {
    CHECK(responses[id].fields[":status"] == "200");
    CHECK(responses[id].body.empty());
    CHECK(responses[id].is_over);
  }
}

TEST_CASE("a long response comes whole, however little the socket takes at a time") {
  Http2World world;
  const auto id = world.client.ask("GET", "/later");
  world.talk();
  std::string body;
  for (int i = 0; i < 200'000; ++i) body += std::to_string(i);
  world.echo.requests[0]->exchange->respond(200, {}, body);
  for (std::size_t capacity = 1; !world.client.responses[id].is_over;
       capacity = capacity * 3 % 100'003) {
    world.transport.capacity = capacity;
    world.session->on_writable();
    world.talk();
  }
  CHECK(world.client.responses[id].body == body);
}

TEST_CASE("a head that is too long fails its own request, and none beside it") {
  Http2World world;
  const auto other = world.client.ask("GET", "/later");
  // '~' is sent without Huffman coding, which would be longer.
  for (const char letter : {'x', '~'}) {
    for (const std::size_t bytes : {70'000, 100'000, 500'000}) {
      for (const std::size_t bytes_at_once : {1, 1000, 1'000'000}) {
        world.bytes_at_once = bytes_at_once;
        const auto id = world.client.ask("GET", "/a", std::string(bytes, letter));
        const auto next = world.client.ask("GET", "/a", std::string(50'000, letter));
        world.talk();
        CHECK(world.client.responses[id].error == NGHTTP2_ENHANCE_YOUR_CALM);
        CHECK(world.client.responses[next].fields[":status"] == "200");
      }
    }
  }
  world.echo.requests.front()->respond();
  world.talk();
  CHECK(world.client.responses[other].fields[":status"] == "200");
}

TEST_CASE("a head without end ends the connection") {
  Http2World world;
  world.client.ask("GET", "/a", std::string(5'000'000, 'x'));
  world.talk();
  CHECK(world.client.goodbye == "header list too large");
  CHECK(world.is_closed());
}

TEST_CASE("a connection is closed if its head does not end within the header timeout") {
  Http2World world;
  world.client.ask("GET", "/a", std::string(100'000, 'x'));
  world.session->on_bytes(world.client.output().substr(0, 50'000));
  world.wait(9s);
  CHECK_FALSE(world.is_closed());
  world.wait(2s);
  CHECK(world.is_closed());
}

// RFC 7541 §4.4: a field longer than the dynamic table empties the table and is not added.
TEST_CASE("a field that is cut leaves the table of recent fields as the client expects it") {
  const auto frame = [](std::uint8_t type, std::uint8_t flags, char stream, std::string_view text) {
    std::string out{static_cast<char>(text.size() >> 16), static_cast<char>(text.size() >> 8),
                    static_cast<char>(text.size())};
    out.append({static_cast<char>(type), static_cast<char>(flags), 0, 0, 0, stream});
    return out.append(text);
  };
  // GET, http, "/", "host: h"; then "x-old: 1", a long field and "x-new: 2", all three indexed.
  std::string block = "\x82\x86\x84\x0f\x17\x01h\x40\x05x-old\x01";
  block += "1\x40\x06x-long\x7f\xa1\x8c\x06" + std::string(100'000, 'x');
  block += "\x40\x05x-new\x01";
  block += "2";
  std::string bytes;
  std::uint8_t type = NGHTTP2_HEADERS;
  for (std::string_view rest{block}; !rest.empty(); type = NGHTTP2_CONTINUATION) {
    const std::string_view chunk = rest.substr(0, 10'000);
    rest.remove_prefix(chunk.size());
    const int end = type == NGHTTP2_HEADERS ? NGHTTP2_FLAG_END_STREAM : 0;
    bytes +=
        frame(type, static_cast<std::uint8_t>(end | (rest.empty() ? NGHTTP2_FLAG_END_HEADERS : 0)),
              1, chunk);
  }
  Http2World world;
  world.session->on_bytes(bytes);
  CHECK(world.echo.requests.empty());
  // The newest field in the dynamic table has index 62.
  constexpr std::uint8_t kWhole = NGHTTP2_FLAG_END_STREAM | NGHTTP2_FLAG_END_HEADERS;
  world.session->on_bytes(frame(NGHTTP2_HEADERS, kWhole, 3, "\x82\x86\x84\x0f\x17\x01h\xbe"));
  CHECK(world.echo.requests.size() == 1);
  // The table has no older field, so a reference to index 63 ends the connection.
  world.session->on_bytes(frame(NGHTTP2_HEADERS, kWhole, 5, "\x82\x86\x84\x0f\x17\x01h\xbf"));
  CHECK(world.echo.requests.size() == 1);
}

TEST_CASE("a request that crosses the first GOAWAY is served (RFC 9113 §6.8)") {
  Http2World world;
  const auto id = world.client.ask("GET", "/later");
  const std::string on_its_way = world.client.output();
  world.session->drain(500ms);
  world.session->flush();
  world.session->on_bytes(on_its_way);
  world.talk();
  CHECK(world.client.last_streams == std::vector<std::int32_t>{0x7fffffff, id});
  CHECK_FALSE(world.is_closed());
  world.echo.requests.front()->respond();
  world.talk();
  CHECK(world.client.responses[id].fields[":status"] == "200");
  CHECK(world.is_closed());
}

TEST_CASE("a stop waits for a client that ignores pings only as long as the grace") {
  Http2World world{{}, Pings::ignored};
  world.session->drain(500ms);
  world.wait(400ms);
  CHECK_FALSE(world.is_closed());
  world.wait(200ms);
  CHECK(world.is_closed());
}

TEST_CASE("a starting server greets a client once it is ready, or once the client asks") {
  for (const bool asks : {false, true}) {
    Http2World world;
    Client client{Pings::responded};
    world.session = make_http2_session(world.owner, world.transport, world.peer, world.echo,
                                       world.limits, world.timers);
    world.session->delay_preface();
    world.session->on_bytes(client.output());
    world.session->flush();
    CHECK(world.transport.sent.empty());
    if (asks) {
      client.ask("GET", "/livez");
      world.session->on_bytes(client.output());
    } else {
      world.session->send_preface();
    }
    world.session->flush();
    client.hear(world.transport.sent);
    CHECK_FALSE(world.transport.sent.empty());
    CHECK(client.responses[1].is_over == asks);
  }
}
