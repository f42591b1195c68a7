// Responses to the requests of a member.
#include <array>
#include <atomic>
#include <thread>

#include "server/bootstrap/probe/wire.h"
#include "server/peer/base/position.h"
#include "server/peer/clients/member_lists.h"
#include "server/peer/peer.h"
#include "server/peer/wire/leader_wire.h"
#include "server/peer/wire/time_wire.h"
#include "tests/fuzz/cluster_member.h"
#include "tests/fuzz/peer_fuzz.h"
#include "tests/unit/dial/listeners.h"

namespace quorate::fuzz {
namespace {

// Gives each connection the same bytes.
class Parrot {
 public:
  explicit Parrot(std::string_view response)
      : thread_{[this, response] {
          for (int socket = accept(); socket >= 0; socket = accept()) serve(socket, response);
        }} {}
  ~Parrot() {
    is_over_ = true;
    const auto to = test::loopback_address("127.0.0.1", listener_.port());
    const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    static_cast<void>(::connect(socket, reinterpret_cast<const sockaddr*>(&to.bytes), to.size));
    ::close(socket);
    thread_.join();
  }
  [[nodiscard]] std::string url() const {
    return "http://127.0.0.1:" + std::to_string(listener_.port());
  }

 private:
  [[nodiscard]] int accept() const { return is_over_ ? -1 : listener_.accept(); }
  static void serve(int socket, std::string_view response) {
    std::array<char, 4096> request{};
    if (::recv(socket, request.data(), request.size(), 0) > 0) {
      ::send(socket, response.data(), response.size(), MSG_NOSIGNAL);
    }
    ::close(socket);
  }

  test::Listener listener_{"127.0.0.1"};
  std::atomic<bool> is_over_ = false;
  std::thread thread_;
};

// Ignores everything that the peer clients report.
struct Deaf final : replica::PeerListener, peer::Reports {
  void receive(raft::Message) override {}
  void unreachable(MemberId) override {}
  void snapshot_reported(MemberId, bool) override {}
  void renew_lease(LeaseId, replica::LeaseRenewed) override {}
  void look_up_lease(LeaseId, replica::LeaseFound) override {}
  void promote_member(MemberId, replica::MembersChanged) override {}
  void hash_kv(const replica::HashQuery&, replica::KvHashed) override {}
  void lost(MemberId) override {}
  void removed() override {}
};

void ask_as_running_member(const std::string& url) {
  EventLoop loop;
  const SystemClock clock;
  Deaf deaf;
  peer::Traffic traffic;
  metrics::Registry registry;
  metrics::Network network{registry};
  const peer::Context context{loop,
                              clock,
                              {kFuzzedMember, kFuzzedCluster, "3.5.30", "3.0.0", {}},
                              {.probe_interval = std::chrono::milliseconds{5}},
                              Log{},
                              deaf,
                              deaf,
                              traffic,
                              network};
  peer::Addresses addresses{context, {url}};
  peer::PeerStatus status{context, MemberId{2}};
  peer::PostSender posts{context, MemberId{2}, addresses, status};
  peer::LeaderClient leader{context, addresses};
  peer::HashClient hasher{context, MemberId{2}, addresses, status};
  int awaited = 5;
  const auto count = [&](const auto&) { --awaited; };
  posts.send({.type = raft::MessageType::heartbeat});
  leader.renew(LeaseId{7}, count);
  leader.look_up(LeaseId{7}, count);
  leader.promote(MemberId{3}, count);
  hasher.ask({.at = Revision{8}}, count);
  hasher.probe(count);
  loop.run_until([&] { return awaited == 0; });
  // The prober reports nothing if the response is malformed, so the wait has a limit.
  const peer::RoundTripProber prober{context, MemberId{2}, addresses};
  loop.run_until([&] { return prober.round_trip().has_value(); },
                 std::chrono::steady_clock::now() + std::chrono::milliseconds{15});
}

void ask_as_joining_member(const std::string& url) {
  const peer::Question question{{Url::parse(url).value()}, {}, std::chrono::seconds{5}};
  static_cast<void>(peer::ask_for_members(question));
  static_cast<void>(peer::ask_for_cluster_versions(question));
}

// Closing the connection ends the body, so the head stays valid when the body is corrupt.
std::string peer_response(std::string_view status, std::string_view body) {
  return "HTTP/1.1 " + std::string{status} + "\r\nX-Etcd-Cluster-ID: c1\r\n\r\n" +
         std::string{body};
}

}  // namespace

bool feed_peer_response(std::string_view bytes) {
  return keeps_invariants([&] {
    const Parrot parrot{bytes};
    ask_as_running_member(parrot.url());
    ask_as_joining_member(parrot.url());
  });
}

bool feed_peer_body(std::string_view bytes) {
  (void)peer::parse_time_page({{200, {}}, std::string{bytes}}, kFuzzedCluster);
  (void)bootstrap::parse_address(bytes);
  const auto report = bootstrap::parse_report(bytes);
  return !report || bootstrap::parse_report(to_json(*report));
}

std::vector<std::string> peer_body_corpus() {
  const Url url = Url::parse("http://a:1").value();
  const bootstrap::Machine machine{bootstrap::Incarnation{5}, "a", {url}};
  const bootstrap::Waiting waiting{.machine = machine, .promise = bootstrap::Promise{{machine}}};
  bootstrap::Running running{.cluster = kFuzzedCluster, .peer_urls = {url}};
  running.members.emplace_back().id = kFuzzedMember;
  running.removed = {MemberId{3}};
  running.contacts[MemberId{2}] = {};
  return {to_json(bootstrap::Address{{}, url}), to_json(bootstrap::Report{{}, waiting}),
          to_json(bootstrap::Report{{}, running}),
          peer::time_page_json(kFuzzedCluster, {{{Revision{2}, Revision{5}, {}}}, Revision{9}})};
}

std::vector<std::string> peer_response_corpus() {
  const std::string nested = std::string(50'000, '[') + std::string(50'000, ']');
  const std::vector<std::string> bodies{
      peer::renewed_response(LeaseId{7}, 60),
      peer::lease_response(
          {LeaseId{7}, true},
          {.remaining = 5, .granted = 60, .visit_keys = [](auto visit) { visit("a"); }}),
      R"([{"id":2,"peerURLs":["http://a:1"],"isLearner":true,"name":"b","clientURLs":[]}])",
      R"({"header":{"revision":9},"hash":2841596862,"compact_revision":3,"hash_revision":8})",
      peer::position_json({MemberId{2}, kFuzzedCluster, {}, {}, {}},
                          {Index{9}, Revision{4}, Revision{-1}}),
      R"({"etcdserver":"3.5.30","etcdcluster":"3.5.0"})",
      R"({"OK":true,"Now":"2026-11-22T21:49:26.036274678Z"})",
      R"({"OK":true,"Now":"1678-01-01T00:00:00Z"})",
      nested};
  std::vector<std::string> corpus{
      peer_response("204 No Content", {}), peer_response("403 Forbidden", "removed"),
      peer_response("412 Precondition Failed", "cluster ID mismatch\n"),
      "HTTP/1.1 100 Continue\r\n\r\n" + peer_response("404 Not Found", {})};
  for (const std::string& body : bodies) corpus.push_back(peer_response("200 OK", body));
  return corpus;
}

}  // namespace quorate::fuzz
