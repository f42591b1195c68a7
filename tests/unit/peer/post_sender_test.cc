#include "server/peer/post_sender.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include <doctest/doctest.h>

#include "server/http/text_handler.h"
#include "tests/unit/peer/peer_host.h"

using namespace quorate;
using namespace quorate::test;

namespace {

const MemberId kPoster{0xa};
const MemberId kReceiver{0xb};

raft::Message acknowledgement(std::uint64_t index, MemberId to = kReceiver) {
  return {
      .type = raft::MessageType::append_response, .to = to, .from = kPoster, .index = Index{index}};
}

// Opens no streams. Unless it offers batches, it responds to posts as etcd does.
struct PostCounter final : net::Application {
  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override {
    ++requests[std::string{head.path}];
    if (offers_batches && head.method == "POST") {
      return http::open_handler(std::move(exchange), 204, {{peer::kAcceptsBatches, "1"}}, "");
    }
    return http::open_handler(std::move(exchange), head.path == "/raft" ? 204 : 404, {}, "");
  }
  bool offers_batches = true;
  std::map<std::string, int> requests;
};

}  // namespace

TEST_CASE("a batch has what the link passes in a second") {
  using namespace std::chrono_literals;
  peer::BatchLimit limit;
  CHECK(limit.bytes() < 40'000);
  limit.note_post(40'000, 250ms);
  CHECK(limit.bytes() == 160'000);
  limit.note_post(50, 250ms);  // a heartbeat
  CHECK(limit.bytes() == 160'000);
  limit.note_post(160'000, 2s);
  CHECK(limit.bytes() == 80'000);
  limit.note_post(0, 5s);  // a timeout
  CHECK(limit.bytes() == peer::BatchLimit{}.bytes());
}

TEST_CASE("a burst of messages without a stream") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  Town stale = town;
  stale.ports[kPoster] = std::to_string(free_port());
  PeerHost sender{loop, stale, kPoster};
  PeerHost receiver{loop, town, kReceiver};
  const auto await = [&](std::size_t count) {
    REQUIRE(loop.run_until(
        [&] { return receiver.received.size() == count || !sender.losses.empty(); }));
    REQUIRE(sender.losses.empty());
    return std::exchange(receiver.received, {});
  };
  // The last of these leave only after a response, which offers batches.
  for (std::uint64_t i = 0; i < 10; ++i) sender.send(acknowledgement(i));
  await(10);

  SUBCASE("arrives whole") {
    for (std::uint64_t i = 0; i < 2000; ++i) sender.send(acknowledgement(i));
    std::set<Index> indexes;
    for (const raft::Message& message : await(2000)) indexes.insert(message.index);
    CHECK(indexes.size() == 2000);
  }
  SUBCASE("keeps the order of large and small appends") {
    for (std::uint64_t i = 0; i < 30; ++i) {
      raft::Message message{.type = raft::MessageType::append, .to = kReceiver, .index = Index{i}};
      message.entries.push_back({.data = SharedBytes{std::string(i % 10 == 0 ? 8 << 20 : 1, 'x')}});
      sender.send(std::move(message));
    }
    CHECK(std::ranges::is_sorted(await(30), {}, &raft::Message::index));
  }
}

TEST_CASE("a member gets no more batches after its rollback to a release without them") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  PostCounter receiver;
  const LocalPort port{loop, receiver, {}, town.ports.at(kReceiver)};
  PeerHost sender{loop, town, kPoster};
  for (std::uint64_t i = 0; i < 50; ++i) sender.send(acknowledgement(i));
  REQUIRE(loop.run_until([&] { return receiver.requests[peer::kBatchPath] == 1; }));

  // A response from before the rollback may still cause a batch, so each turn sends more.
  receiver.offers_batches = false;
  const auto await_singles = [&] {
    receiver.requests.clear();
    REQUIRE(loop.run_until([&] {
      for (std::uint64_t i = 0; i < 10; ++i) sender.send(acknowledgement(i));
      return receiver.requests["/raft"] >= 100;
    }));
  };
  await_singles();
  await_singles();
  CHECK(receiver.requests[peer::kBatchPath] == 0);
}

TEST_CASE("a batch is delivered up to its first bad message, and then refused") {
  const auto frame = [](const raft::Message& message) { return peer::message_frame({}, message); };
  const std::string good = frame(acknowledgement(1));
  const std::map<std::string, int> statuses{
      {good, 204},
      {good + good.substr(0, 3), 400},
      {good + good.substr(0, 8), 400},
      {good + std::string(8, '\xff') + good, 400},
      {good + frame(acknowledgement(2, MemberId{0xc})) + good, 412}};
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  PeerHost receiver{loop, town, kReceiver};
  http::Client client{loop.events(), *Url::parse(town.members.find(kReceiver)->peer_urls.front())};
  const auto headers = peer::peer_headers_of({kPoster, town.cluster, "3.5.30", "3.0.0", {}});
  for (const auto& each : statuses) {
    receiver.received.clear();
    int status = 0;
    const http::Request request{
        .method = "POST", .target = peer::kBatchPath, .headers = headers, .body = each.first};
    const auto responded = [&](const Result<http::Response>& response) {
      status = response ? response->head.status : -1;
    };
    const http::Fetch fetch{loop.events(), client, request, {}, responded};
    REQUIRE(loop.run_until([&] { return status != 0; }));
    CHECK(status == each.second);
    CHECK(receiver.received == std::vector{acknowledgement(1)});
  }
}
