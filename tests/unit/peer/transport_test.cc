#include "server/peer/transport.h"

#include <algorithm>
#include <atomic>
#include <optional>
#include <set>

#include <doctest/doctest.h>

#include "common/dial/stream.h"
#include "common/sys/worker_thread.h"
#include "server/http/text_handler.h"
#include "server/net/tls/tls_context.h"
#include "tests/support/peers/certificates.h"
#include "tests/support/peers/etcd_process.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/dial/listeners.h"
#include "tests/unit/peer/peer_host.h"

using namespace quorate;
using namespace quorate::test;
using namespace std::chrono_literals;
using quorate::raft::MessageType;

namespace {

const MemberId kA{0xa};
const MemberId kB{0xb};
const MemberId kC{0xc};

raft::Message heartbeat(MemberId to, std::uint64_t commit) {
  return {.type = MessageType::heartbeat, .to = to, .term = Term{2}, .commit = Index{commit}};
}

raft::Message append(MemberId to, std::uint64_t index, std::size_t bytes = 10) {
  return {.type = MessageType::append,
          .to = to,
          .term = Term{2},
          .log_term = Term{2},
          .index = Index{index - 1},
          .entries = {{Term{2}, Index{index}, {}, SharedBytes{std::string(bytes, 'x')}}}};
}

// Responds to every request with this status.
struct Refusing final : net::Application {
  explicit Refusing(int s) : status{s} {}
  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override {
    ++requests;
    connections.insert(head.peer->address);
    return http::open_text_handler(std::move(exchange), status, "refused\n");
  }
  int status;
  int requests = 0;
  std::set<std::string> connections;
};

// Short timeouts, for tests that wait until a peer is given up.
peer::Options quick() {
  peer::Options options;
  options.dial_timeout = 500ms;
  options.redial_interval = 5ms;
  options.life_interval = 100ms;
  options.silence_max = 500ms;
  options.snapshot_stall_max = 500ms;
  return options;
}

// Sends heartbeats until one arrives: the first ones may be lost before a connection exists.
void connect(LocalLoop& loop, PeerHost& from, PeerHost& to, MemberId to_id) {
  to.received.clear();
  Timer timer{loop.events()};
  std::function<void()> send = [&] {
    from.send(heartbeat(to_id, 1));
    timer.set(5ms, [&] { send(); });
  };
  send();
  REQUIRE(loop.run_until([&] { return !to.received.empty(); }));
}

}  // namespace

TEST_CASE("members receive each other's messages of any size") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  PeerHost a{loop, town, kA};
  PeerHost b{loop, town, kB};
  connect(loop, a, b, kB);
  connect(loop, b, a, kA);
  REQUIRE(loop.run_until([&] { return a.has_streams(1) && b.has_streams(1); }));

  b.received.clear();
  std::vector<raft::Message> sent;
  for (std::uint64_t i = 1; i <= 50; ++i) sent.push_back(append(kB, i, i * 10'000));
  for (const raft::Message& message : sent) a.send(message);
  raft::Message proposal{.type = MessageType::propose, .to = kB};
  proposal.entries.push_back({.data = SharedBytes{std::string(3'000'000, 'p')}});
  a.send(proposal);
  const auto count = [&](MessageType type) {
    return std::ranges::count(b.received, type, &raft::Message::type);
  };
  REQUIRE(loop.run_until(
      [&] { return count(MessageType::append) == 50 && count(MessageType::propose) == 1; }));
  std::erase_if(b.received, [](const auto& m) { return m.type != MessageType::append; });
  for (raft::Message& message : sent) message.from = kA;
  CHECK(b.received == sent);
  CHECK(a.losses.empty());
}

TEST_CASE("a member that is away and returns is reported lost, then heard again") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  PeerHost a{loop, town, kA, quick()};
  std::optional<PeerHost> b;
  for (int round = 0; round < 5; ++round) {
    a.losses.clear();
    a.send(heartbeat(kB, 1));
    REQUIRE(loop.run_until([&] { return a.losses[kB] > 0; }));
    CHECK_FALSE(a.has_streams(1));
    b.emplace(loop, town, kB, quick());
    connect(loop, a, *b, kB);
    connect(loop, *b, a, kA);
    b.reset();
  }
}

// Under TSan, encoding these 200 MB takes so long that the streams time out.
#ifndef __SANITIZE_THREAD__
TEST_CASE("a member that reads nothing does not slow the others, and its heartbeats go on") {
  LocalLoop loop;
  const Town town{{0xa, 0xb, 0xc}};
  PeerHost a{loop, town, kA};
  PeerHost c{loop, town, kC};
  connect(loop, a, c, kC);
  REQUIRE(loop.run_until([&] { return c.has_streams(1) && a.has_streams(1); }));

  // B opens its streams, but reads only one of them.
  const std::string head =
      " HTTP/1.1\r\nHost: a\r\nX-Server-Version: 3.5.30\r\nX-Min-Cluster-Version: 3.0.0\r\n"
      "X-Etcd-Cluster-ID: c1\r\nX-Raft-To: a\r\n\r\n";
  std::string heard;
  const dial::Destination door{"127.0.0.1", town.ports.at(kA), {}};
  std::optional<dial::Stream> messages;
  messages.emplace(loop.events(), door, dial::StreamOptions{},
                   dial::Stream::Events{.opened =
                                            [&] {
                                              std::string ask =
                                                  "GET " +
                                                  stream_path(peer::StreamKind::message, kB) + head;
                                              messages->write(ask);
                                            },
                                        .received = [&](std::string_view bytes) { heard += bytes; },
                                        .written = [] {},
                                        .ended = [] {},
                                        .failed = [](const Error&) {}});
  const int deaf = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const auto to =
      loopback_address("127.0.0.1", static_cast<std::uint16_t>(std::stoi(town.ports.at(kA))));
  REQUIRE(::connect(deaf, reinterpret_cast<const sockaddr*>(&to.bytes), to.size) == 0);
  const std::string ask = "GET " + stream_path(peer::StreamKind::append, kB) + head;
  REQUIRE(::send(deaf, ask.data(), ask.size(), 0) == static_cast<ssize_t>(ask.size()));
  REQUIRE(loop.run_until([&] { return heard.find("\r\n\r\n") != std::string::npos; }));
  char byte = 0;
  REQUIRE(loop.run_until([&] { return ::recv(deaf, &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 1; }));

  heard.clear();
  c.received.clear();
  for (std::uint64_t i = 1; i <= 200; ++i) {
    a.send(append(kB, i, 1'000'000));
    a.send(append(kC, i, 1'000));
  }
  a.send(heartbeat(kB, 4711));
  REQUIRE(loop.run_until([&] { return heard.size() > 40 && c.received.size() >= 200; }));
  CHECK(a.losses[kC] == 0);
  REQUIRE(loop.run_until([&] { return a.losses[kB] > 0; }));  // B's send queue overflows
  a.losses.clear();
  REQUIRE(loop.run_until([&] { return a.losses[kB] > 0; }));  // A gives up on B's stream
  ::close(deaf);
}
#endif

TEST_CASE("a removed member is told so, and an unknown member gets a response") {
  LocalLoop loop;
  const Town before{{0xa, 0xb}};
  Town after = before;
  REQUIRE(after.members.remove(kB).has_value());
  PeerHost a{loop, after, kA, quick()};
  PeerHost b{loop, before, kB, quick()};
  REQUIRE(loop.run_until([&] { return b.was_removed; }));
  b.was_removed = false;
  b.send(heartbeat(kA, 1));
  REQUIRE(loop.run_until([&] { return b.was_removed; }));
  CHECK(a.received.empty());

  // C is new: A has not heard of it.
  Town grown = before;
  grown.add(kC);
  PeerHost c{loop, grown, kC, quick()};
  c.send(heartbeat(kA, 7));
  REQUIRE(loop.run_until([&] { return !a.received.empty(); }));
  a.send(heartbeat(kC, 8));
  REQUIRE(loop.run_until([&] { return !c.received.empty(); }));
  CHECK(c.received[0].commit == Index{8});
}

TEST_CASE("members of another cluster do not mix") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  Town other = town;
  other.cluster = ClusterId{0xc2};
  PeerHost a{loop, town, kA, quick()};
  PeerHost b{loop, other, kB, quick()};
  a.send(heartbeat(kB, 1));
  b.send(heartbeat(kA, 1));
  REQUIRE(loop.run_until([&] { return a.losses[kB] > 0 && b.losses[kA] > 0; }));
  CHECK(a.received.empty());
  CHECK(b.received.empty());
}

TEST_CASE("a snapshot reaches a member at the pace of its disk") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  PeerHost a{loop, town, kA};
  PeerHost b{loop, town, kB};
  a.snapshots.place = raft::SnapshotMeta{Index{90}, Term{2}, {{kA, kB}, {}}};
  a.snapshots.document = "{\"Root\":{}}";
  for (int i = 0; i < 3'000'000; ++i) a.snapshots.image += "state " + std::to_string(i);
  b.snapshots.is_held = true;
  const raft::Message snapshot{.type = MessageType::snapshot,
                               .to = kB,
                               .term = Term{2},
                               .snapshot = raft::SnapshotMeta{Index{80}, Term{2}, {}}};
  a.send(snapshot);
  REQUIRE(loop.run_until([&] { return b.snapshots.unwritten > 4'000'000; }));
  connect(loop, a, b, kB);  // heartbeats still arrive
  CHECK(b.snapshots.unwritten < 6'000'000);
  b.received.clear();
  b.snapshots.release();
  REQUIRE(loop.run_until([&] { return !a.reported.empty(); }));
  CHECK(a.reported.front() == std::pair{kB, true});
  CHECK(b.snapshots.received == a.snapshots.image);
  CHECK(b.snapshots.received_document == a.snapshots.document);
  // The receiver gets the index of the snapshot that was sent, not the index that Raft asked for.
  CHECK(b.snapshots.received_place == *a.snapshots.place);
  const auto told = std::ranges::find(b.received, MessageType::snapshot, &raft::Message::type);
  REQUIRE(told != b.received.end());
  CHECK(told->snapshot == a.snapshots.place);
}

TEST_CASE("a snapshot with a joint configuration is refused before its data is stored") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  PeerHost a{loop, town, kA};
  PeerHost b{loop, town, kB};
  a.snapshots.place = {Index{90}, Term{2}, {.voters = {kA, kB}, .voters_outgoing = {kA}}};
  a.snapshots.image = "state";
  a.send({.type = MessageType::snapshot, .to = kB, .term = Term{2}});
  REQUIRE(loop.run_until([&] { return !a.reported.empty(); }));
  CHECK(a.reported.front() == std::pair{kB, false});
  CHECK(b.snapshots.received.empty());
  CHECK(std::ranges::count(b.received, MessageType::snapshot, &raft::Message::type) == 0);
}

TEST_CASE("members with the same table format send the table, and all others etcd's file") {
  const auto form_between = [](const std::string& sender, const std::string& receiver) {
    LocalLoop loop;
    const Town town{{0xa, 0xb}};
    PeerHost a{loop, town, kA, {}, {}, "3.5.30", sender};
    PeerHost b{loop, town, kB, {}, {}, "3.5.30", receiver};
    connect(loop, b, a, kA);
    a.snapshots.place = raft::SnapshotMeta{Index{90}, Term{2}, {{kA, kB}, {}}};
    a.snapshots.image = "state";
    a.send({.type = MessageType::snapshot, .to = kB, .term = Term{2}});
    REQUIRE(loop.run_until([&] { return !a.reported.empty(); }));
    CHECK(a.reported.front() == std::pair{kB, true});
    CHECK(a.snapshots.form == b.snapshots.received_form);
    return b.snapshots.received_form;
  };
  CHECK(form_between("3", "3") == replica::SnapshotFormat::sqlite);
  CHECK(form_between("3", "") == replica::SnapshotFormat::etcd);  // an older version, or etcd
  CHECK(form_between("", "3") == replica::SnapshotFormat::etcd);
  CHECK(form_between("4", "3") == replica::SnapshotFormat::etcd);
}

TEST_CASE("a snapshot that does not arrive is reported, and nothing is left of it") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  PeerHost a{loop, town, kA, quick()};
  const raft::Message snapshot{.type = MessageType::snapshot, .to = kB, .term = Term{2}};
  const auto fails = [&] {
    a.reported.clear();
    a.send(snapshot);
    REQUIRE(loop.run_until([&] { return !a.reported.empty(); }));
    CHECK(a.reported.front() == std::pair{kB, false});
  };
  fails();  // A has no snapshot
  a.snapshots.place = raft::SnapshotMeta{Index{90}, Term{2}, {{kA, kB}, {}}};
  a.snapshots.image = std::string(20'000'000, 'x');
  fails();  // B is not running
  PeerHost b{loop, town, kB, quick()};
  b.snapshots.is_full = true;
  fails();
  CHECK(b.snapshots.dropped == 1);
  b.snapshots.is_full = false;
  b.snapshots.is_held = true;
  fails();  // B's disk stalls
  REQUIRE(loop.run_until([&] { return b.snapshots.dropped == 2; }));
  b.snapshots.release();
  CHECK(std::ranges::count(b.received, MessageType::snapshot, &raft::Message::type) == 0);
}

TEST_CASE("a member gets more time to check a large snapshot than for a chunk") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  peer::Options options = quick();
  options.snapshot_stall_max = 2s;
  PeerHost a{loop, town, kA, options};
  PeerHost b{loop, town, kB};
  a.snapshots.place = raft::SnapshotMeta{Index{90}, Term{2}, {{kA, kB}, {}}};
  a.snapshots.image = std::string(64 << 20, 'x');
  b.snapshots.is_finish_held = true;
  a.send({.type = MessageType::snapshot, .to = kB, .term = Term{2}});
  REQUIRE(loop.run_until([&] { return b.snapshots.received.size() == a.snapshots.image.size(); }));
  Timer checked{loop.events()};
  checked.set(options.snapshot_stall_max + 100ms, [&] { b.snapshots.release(); });
  REQUIRE(loop.run_until([&] { return !a.reported.empty(); }));
  CHECK(a.reported.front() == std::pair{kB, true});
}

TEST_CASE("members show each other certificates") {
  const TempDir dir;
  const Ca ca{dir.path()};
  const Ca stranger{dir.path(), "stranger"};
  LocalLoop loop;
  const Town town{{0xa, 0xb}, "https"};
  const auto host = [&](MemberId id, const Ca& signer) {
    const auto files = signer.issue("m" + to_hex(id));
    peer::Options options = quick();
    dial::TlsSettings shown;
    shown.cert_file = files.cert;
    shown.key_file = files.key;
    shown.ca_file = ca.cert();
    options.tls = [shown] { return dial::make_tls_context(shown); };
    net::TlsServerSettings settings;
    settings.cert_file = files.cert;
    settings.key_file = files.key;
    settings.trusted_ca_file = ca.cert();
    return std::make_unique<PeerHost>(loop, town, id, options,
                                      net::Accepts{false, net::make_server_tls(settings)});
  };
  const auto a = host(kA, ca);
  {
    const auto b = host(kB, ca);
    connect(loop, *a, *b, kB);
    connect(loop, *b, *a, kA);
  }
  const auto false_b = host(kB, stranger);
  a->losses.clear();
  false_b->send(heartbeat(kA, 99));
  a->send(heartbeat(kB, 99));
  REQUIRE(loop.run_until([&] { return false_b->losses[kA] > 0 && a->losses[kB] > 0; }));
  CHECK(std::ranges::count(a->received, Index{99}, &raft::Message::commit) == 0);
  CHECK(false_b->received.empty());
}

TEST_CASE("a member that is down costs no TLS context, however often it is dialled") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}, "https"};
  std::atomic<int> contexts = 0;
  peer::Options options = quick();
  options.tls_hooks.worker = std::make_shared<WorkerThread>("certificates");
  options.tls = [&] {
    ++contexts;
    return dial::make_tls_context({});
  };
  PeerHost a{loop, town, kA, options};
  a.send(heartbeat(kB, 1));
  REQUIRE(loop.run_until([&] { return a.losses[kB] > 0; }));
  CHECK(contexts == 0);
}

TEST_CASE("a member that refuses the streams is asked again on the same connections") {
  Refusing b{404};
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  const LocalPort port{loop, b, {}, town.ports.at(kB)};
  peer::Options options;
  options.redial_interval = 5ms;
  const auto begun = std::chrono::steady_clock::now();
  const PeerHost a{loop, town, kA, options};
  REQUIRE(loop.run_until([&] { return b.requests >= 100; }));
  const auto seconds = (std::chrono::steady_clock::now() - begun) / 1s;
  CHECK(std::ssize(b.connections) < 10 + 3 * seconds);
}

TEST_CASE("a new member that takes posts but no streams stays active until it stops") {
  struct NewMember final : net::Application {
    net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override {
      const bool is_post = head.method == "POST";
      refusals += is_post ? 0 : 1;
      return http::open_handler(std::move(exchange), is_post ? 204 : 404, {}, "",
                                {"x-etcd-cluster-id", "c1"});
    }
    int refusals = 0;
  } b;
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  std::optional<LocalPort> port{std::in_place, loop, b, net::Accepts{}, town.ports.at(kB)};
  peer::Options options;
  options.redial_interval = 5ms;
  PeerHost a{loop, town, kA, options};
  const auto is_active = [&] { return a.transport.peers().front().active_since.has_value(); };
  const auto await_refusals = [&] {
    b.refusals = 0;
    REQUIRE(loop.run_until([&] { return b.refusals >= 10; }));
  };
  await_refusals();
  CHECK(!is_active());
  a.send(heartbeat(kB, 1));
  REQUIRE(loop.run_until(is_active));
  await_refusals();
  CHECK(is_active());
  port.reset();
  CHECK(loop.run_until([&] { return !is_active(); }));
}

// Each new connection looks the name up again.
TEST_CASE("connections on which the streams are refused are replaced again and again") {
  // A waiting machine or a proxy, a member that does not know the sender, and any other member.
  for (const int status : {503, 404, 412}) {
    CAPTURE(status);
    LocalLoop loop;
    const Town town{{0xa, 0xb}};
    Refusing stranger{status};
    const LocalPort port{loop, stranger, {}, town.ports.at(kB)};
    peer::Options options;
    options.redial_interval = 5ms;
    options.reconnect_interval = 20ms;
    options.probe_interval = 1h;
    const PeerHost a{loop, town, kA, options};
    CHECK(loop.run_until([&] { return stranger.connections.size() >= 10; }));
  }
}

TEST_CASE("a message that is posted to the wrong member is refused, and counts as lost") {
  LocalLoop loop;
  const Town town{{0xa, 0xb, 0xc}};
  Town swapped = town;
  swapped.ports[kC] = town.ports.at(kB);
  PeerHost a{loop, town, kA};
  const PeerHost c{loop, swapped, kC};
  a.send(heartbeat(kB, 1));
  REQUIRE(loop.run_until([&] { return a.losses[kB] > 0 || !c.received.empty(); }));
  CHECK(c.received.empty());
}

TEST_CASE("an append is posted while urgent messages keep coming") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  PeerHost a{loop, town, kA};
  const PeerHost b{loop, town, kB};
  // The loop has not run yet, so there is no stream.
  for (int i = 0; i < 60; ++i) a.send({.type = MessageType::read_index_response, .to = kB});
  a.send(append(kB, 1));
  REQUIRE(loop.run_until([&] { return b.received.size() == 61; }));
  const auto arrival = std::ranges::find(b.received, MessageType::append, &raft::Message::type);
  CHECK(arrival - b.received.begin() < 30);
}

TEST_CASE("proposals that wait for a member are dropped once it is found to be unreachable") {
  LocalLoop loop;
  const Town town{{0xa, 0xb}};
  peer::Options options;
  options.proposal_wait_max = 1h;
  PeerHost a{loop, town, kA, options};
  // B is down while the first three proposals are posted. The others wait in the queue.
  for (int i = 0; i < 20; ++i) a.send({.type = MessageType::propose, .to = kB});
  REQUIRE(loop.run_until([&] { return a.losses[kB] > 0; }));
  PeerHost b{loop, town, kB};
  a.send({.type = MessageType::propose, .to = kB, .commit = Index{1}});
  REQUIRE(loop.run_until(
      [&] { return std::ranges::count(b.received, Index{1}, &raft::Message::commit) == 1; }));
  CHECK(b.received.size() == 1);
}
