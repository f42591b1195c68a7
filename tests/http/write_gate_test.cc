#include "server/http/write_gate.h"

#include <deque>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "server/http/forwarding_exchange.h"
#include "tests/net/holding_client.h"

namespace quorate::http {
namespace {

constexpr std::size_t kWrite = 100'000;
constexpr std::size_t kPart = 20'000;

struct HeldExchange final : ForwardingExchange {
  explicit HeldExchange(net::HolderPtr h) : ForwardingExchange{nullptr}, connection{std::move(h)} {}
  void hold_body(bool holds) override { is_held = holds; }
  [[nodiscard]] bool is_open() const override { return true; }
  [[nodiscard]] net::Holder& holder() const override { return *connection; }

  net::HolderPtr connection;
  bool is_held = false;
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
      : gate{{.admitted_bytes = admitted_writes * kWrite, .unknown_bytes = 2 * kWrite}, timers} {}

  test::HoldingClient& connect() { return clients.emplace_back(account); }
  void fill_input() { connect().hold(net::Use::input, 11 * kWrite); }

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
  const Upload& third = world.complete();
  CHECK(world.complete(net::kSmallBytes).seen->is_ended);
  world.wait(std::chrono::minutes{1});
  CHECK_FALSE(third.seen->is_ended);
  CHECK_FALSE(third.seen->has_timeout);
  CHECK(world.account->owed(net::Use::input) == 0);
  first.paced->on_responded();
  world.wait();
  CHECK(third.seen->is_ended);
}

TEST_CASE("a write that exceeds the gate goes alone") {
  GateWorld world;
  CHECK(world.complete(5 * kWrite).seen->is_ended);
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

TEST_CASE("a new upload passes a crowd whose uploads stall in their turns") {
  GateWorld world;
  const auto run = [&](int ticks) {
    while (ticks-- > 0) {
      world.wait(net::TimerWheel::kTick);
      world.account->end_turn(world.timers.now(), net::Account::kNoLimit);
    }
  };
  world.fill_input();
  for (int i = 0; i < 100; ++i) world.begin();
  run(60);
  const test::HoldingClient& client = world.connect();
  client.holder->note_request();
  const Upload& upload = world.open(kWrite, client);
  upload.send(kPart);
  CHECK(upload.is_held());
  run(2);
  CHECK_FALSE(upload.is_held());
  CHECK(world.uploads[50].is_held());
}

TEST_CASE("announced lengths hold up nobody") {
  GateWorld world;
  for (int i = 0; i < 30; ++i) CHECK_FALSE(world.begin(1000 * kWrite).is_held());
  CHECK(world.complete().seen->is_ended);
}

TEST_CASE("uploads take turns while the input is full, and a stalled one loses its turn") {
  GateWorld world;
  world.fill_input();
  const Upload& stalled = world.begin(2 * kWrite);
  const Upload& next = world.begin();
  CHECK_FALSE(stalled.is_held());
  CHECK(next.is_held());
  CHECK_FALSE(next.seen->has_timeout);
  CHECK(next.exchange->holder().owed(net::Use::input) == 0);
  world.wait(WriteGate::kTurnTime);
  world.wait();
  CHECK_FALSE(next.is_held());
  CHECK(next.seen->has_timeout);
  stalled.send(1);
  CHECK(stalled.exchange->holder().owed(net::Use::input) > 0);
}

TEST_CASE("a crowd of silent uploads does not use up its turns") {
  GateWorld world{20};
  world.complete(11 * kWrite);
  for (int i = 0; i < 8; ++i) world.begin(1000 * kWrite);
  const Upload& upload = world.begin(1000 * kWrite);
  REQUIRE(upload.is_held());
  for (int i = 0; i < 20; ++i) world.wait(net::TimerWheel::kTick);
  CHECK_FALSE(upload.is_held());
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

TEST_CASE("a burst over a distant or narrow link finishes a few uploads at a time") {
  constexpr std::size_t kLength = 10 * kWrite;
  for (const std::size_t period : {1u, 10u}) {
    CAPTURE(period);
    GateWorld world{20};
    world.connect().hold(net::Use::input, 11 * kWrite).hold(net::Use::excused, 11 * kWrite);
    for (int i = 0; i < 100; ++i) world.begin(kLength);
    std::size_t done = 0;
    for (std::size_t ticks = 0; done < 100; ++ticks) {
      REQUIRE(ticks < 100'000);
      for (Upload& each : world.uploads) {
        if (each.paced == nullptr || each.is_held() || ticks % period != 0) continue;
        each.send(std::min(period * 4000, kLength - each.seen->bytes));
        if (each.seen->bytes < kLength) continue;
        std::exchange(each.paced, nullptr)->on_cancelled();
        ++done;
      }
      world.wait(net::TimerWheel::kTick);
      REQUIRE(world.account->total() < 20 * kLength);
    }
  }
}

TEST_CASE("uploads that complete after their turn do not pile up behind a slow commit") {
  GateWorld world;
  world.fill_input();
  world.complete(2 * kWrite);
  for (int i = 0; i < 30; ++i) world.begin();
  std::size_t complete = 0;
  for (int round = 0; round < 10; ++round) {
    std::vector<const Upload*> released;
    for (const Upload& each : world.uploads) {
      if (!each.is_held() && each.seen->bytes == kPart) released.push_back(&each);
    }
    world.wait(WriteGate::kTurnTime + 5 * net::TimerWheel::kTick);
    for (const Upload* each : released) {
      each->send(kPart);
      each->send(kWrite - 2 * kPart);
      each->paced->on_end();
      ++complete;
    }
  }
  CHECK(complete >= 2);
  CHECK(complete <= 8);
}

TEST_CASE("an authenticated upload overtakes anonymous ones") {
  GateWorld world;
  world.fill_input();
  for (int i = 0; i < 100; ++i) world.begin(2 * kWrite);
  const test::HoldingClient& root = world.connect();
  root.holder->set_authenticated();
  const Upload& upload = world.open(2 * kWrite, root);
  upload.send(kPart);
  world.wait(WriteGate::kTurnTime);
  world.wait();
  CHECK_FALSE(upload.is_held());
}

TEST_CASE("a crowd of slow uploads does not stay ahead of a newcomer") {
  GateWorld world;
  world.fill_input();
  for (int i = 0; i < 20; ++i) world.begin(1000 * kWrite);
  const auto trickle = [&](int turns) {
    for (; turns > 0; --turns) {
      for (std::size_t i = 0; i < 20; ++i) {
        if (!world.uploads[i].is_held()) world.uploads[i].send(kPart);
      }
      world.wait(WriteGate::kTurnTime);
    }
  };
  trickle(1500);
  const Upload& upload = world.begin(2 * kPart);
  REQUIRE(upload.is_held());
  trickle(25);
  CHECK_FALSE(upload.is_held());
}

TEST_CASE("a burst of small writes waits, and another connection overtakes it") {
  GateWorld world;
  const test::HoldingClient& burst = world.connect();
  for (int i = 0; i < 100; ++i) world.complete(10'000, &burst);
  const Upload& last = world.uploads.back();
  CHECK(world.complete(100, &burst).seen->is_ended);
  const Upload& other = world.complete();
  for (std::size_t i = 0; i < 50; ++i) world.uploads[i].paced->on_responded();
  world.wait();
  CHECK(other.seen->is_ended);
  CHECK_FALSE(last.seen->is_ended);
}

}  // namespace
}  // namespace quorate::http
