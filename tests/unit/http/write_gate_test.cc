#include "server/http/write_gate.h"

#include <deque>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "server/http/forwarding_exchange.h"
#include "tests/unit/net/holding_client.h"

namespace quorate::http {
namespace {

constexpr std::size_t kWrite = 100'000;
constexpr std::size_t kPart = 20'000;

struct HeldExchange final : ForwardingExchange {
  explicit HeldExchange(net::HolderPtr h) : ForwardingExchange{nullptr}, connection{std::move(h)} {}
  void respond(int code, const net::HeaderLines& /*headers*/, std::string /*body*/) override {
    status = code;
  }
  void hold_body(bool holds) override { is_held = holds; }
  [[nodiscard]] bool is_open() const override { return true; }
  [[nodiscard]] net::Holder& holder() const override { return *connection; }

  net::HolderPtr connection;
  bool is_held = false;
  int status = 0;
};

struct BodyCounter final : net::Responder {
  explicit BodyCounter(net::Holder& h) : holder{h} {}
  void on_body(std::string_view chunk) override { input.set(holder, bytes += chunk.size()); }
  void on_end() override { is_ended = true; }
  void on_cancelled() override { input.clear(); }
  void on_held(bool is_held) override { has_timeout = !is_held; }

  net::Holder& holder;
  net::Charge input{net::Use::input};
  std::size_t bytes = 0;
  bool is_ended = false;
  bool has_timeout = true;
};

struct Upload {
  void send(std::size_t bytes) const { paced->on_body(std::string(bytes, 'v')); }
  [[nodiscard]] bool is_held() const { return exchange->is_held; }

  boost::intrusive_ptr<HeldExchange> exchange;
  boost::intrusive_ptr<BodyCounter> seen;
  net::ResponderPtr paced;
};

// Ten writes fill the input.
struct GateWorld {
  explicit GateWorld(std::size_t admitted_writes = 2)
      : gate{{.admitted_bytes = admitted_writes * kWrite,
              .unknown_bytes = 2 * kWrite,
              .timeout = std::chrono::minutes{1}},
             *account,
             timers} {}

  test::HoldingClient& connect() { return clients.emplace_back(account); }

  Upload& open(std::size_t length, const test::HoldingClient& client,
               WriteGate::Framing framing = WriteGate::Framing::http) {
    net::Headers headers;
    if (length > 0) headers.add("content-length", std::to_string(length));
    net::RequestHead head;
    head.headers = &headers;
    Upload& upload = uploads.emplace_back();
    upload.exchange = new HeldExchange{client.holder};
    upload.seen = new BodyCounter{*client.holder};
    upload.paced = gate.pace(head, framing, upload.exchange, upload.seen);
    return upload;
  }
  Upload& begin(std::size_t length = kWrite) {
    Upload& upload = open(length, connect());
    upload.send(kPart);
    return upload;
  }
  Upload& complete(std::size_t length = kWrite, const test::HoldingClient* client = nullptr) {
    Upload& upload = open(length, client != nullptr ? *client : connect());
    upload.send(length);
    upload.paced->on_end();
    return upload;
  }
  void wait(std::chrono::milliseconds time = 2 * net::TimerWheel::kTick) {
    timers.advance(static_cast<std::uint64_t>(time / net::TimerWheel::kTick));
  }

  net::TimerWheel timers;
  std::shared_ptr<net::Account> account = std::make_shared<net::Account>(40 * kWrite);
  std::deque<test::HoldingClient> clients;
  WriteGate gate;
  std::deque<Upload> uploads;
};

TEST_CASE("complete large writes wait until earlier ones have their responses; small ones do not") {
  GateWorld world;
  const Upload& first = world.complete();
  CHECK(world.complete().seen->is_ended);
  world.complete();  // one of the group passes
  world.wait();
  const Upload& third = world.complete();
  CHECK(world.complete(net::kSmallBytes).seen->is_ended);
  world.wait(std::chrono::minutes{1});
  CHECK_FALSE(third.seen->is_ended);
  CHECK_FALSE(third.seen->has_timeout);
  first.paced->on_responded();
  world.wait();
  CHECK(third.seen->is_ended);
}

TEST_CASE("a write that exceeds the gate goes alone") {
  GateWorld world;
  const Upload& large = world.complete(5 * kWrite);
  world.wait();
  CHECK(large.seen->is_ended);
  CHECK_FALSE(world.complete().seen->is_ended);
}

TEST_CASE("a waiting write of gRPC lacks its last chunk, wherever its prefix was cut") {
  GateWorld world;
  const Upload& first = world.complete(2 * kWrite);
  const Upload& upload = world.open(0, world.connect(), WriteGate::Framing::grpc);
  upload.paced->on_body({"\0\0", 2});
  upload.paced->on_body({"\1\0\0", 3});  // 64 KiB
  upload.send(65'536);
  CHECK(upload.seen->bytes == 5);
  first.paced->on_cancelled();
  world.wait();
  CHECK(upload.seen->bytes == 5 + 65'536);
}

TEST_CASE("an upload waits for its whole length, and is refused only if no other completes") {
  GateWorld world;
  CHECK_FALSE(world.begin(8 * kWrite).is_held());
  const Upload& next = world.begin(8 * kWrite);
  world.complete();
  world.wait(std::chrono::seconds{90});
  CHECK(next.is_held());
  CHECK_FALSE(next.seen->has_timeout);
  CHECK(next.exchange->status == 0);
  world.wait(std::chrono::seconds{60});
  CHECK(next.exchange->status == 503);
  next.paced->on_end();
  CHECK_FALSE(next.seen->is_ended);
}

TEST_CASE("uploads without a length share the budget, and count with what they have sent") {
  GateWorld world;
  for (int i = 0; i < 8; ++i) CHECK_FALSE(world.begin(0).is_held());
  world.uploads[0].send(2 * kWrite);
  CHECK_FALSE(world.uploads[0].is_held());
  CHECK(world.begin(0).is_held());
}

TEST_CASE("partly received uploads that fill the input all finish") {
  GateWorld world;
  for (int i = 0; i < 100; ++i) world.begin();
  REQUIRE(world.account->is_input_full());
  for (std::size_t done = 0, ticks = 0; done < 100; ++ticks) {
    REQUIRE(ticks < 1000);
    for (Upload& each : world.uploads) {
      if (each.paced != nullptr && each.seen->is_ended) {
        std::exchange(each.paced, nullptr)->on_cancelled();
        ++done;
      } else if (!each.is_held() && each.seen->bytes < kWrite) {
        each.send(kPart);
        if (each.seen->bytes == kWrite) each.paced->on_end();
      }
    }
    world.wait();
  }
  CHECK(world.account->total() == 0);
}

TEST_CASE("a burst of small writes waits, and another connection overtakes it") {
  GateWorld world;
  const test::HoldingClient& burst = world.connect();
  for (int i = 0; i < 100; ++i) world.complete(10'000, &burst);
  const Upload& late = world.uploads[90];
  CHECK(world.complete(100, &burst).seen->is_ended);
  const Upload& other = world.complete(kWrite / 2);
  for (std::size_t i = 0; i < 50; ++i) world.uploads[i].paced->on_responded();
  world.wait();
  CHECK(other.seen->is_ended);
  CHECK_FALSE(late.seen->is_ended);
}

}  // namespace
}  // namespace quorate::http
