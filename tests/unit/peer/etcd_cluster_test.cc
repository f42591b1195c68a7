// A cluster of three etcd members and one of ours: we understand their real messages, and they
// accept ours.
#include <atomic>
#include <thread>

#include <doctest/doctest.h>

#include "server/membership/ids.h"
#include "tests/support/peers/command.h"
#include "tests/support/peers/etcd_process.h"
#include "tests/support/peers/has_etcd.h"
#include "tests/unit/peer/raft_member.h"

using namespace quorate;
using namespace quorate::test;

namespace {

constexpr std::string_view kToken = "etcd-cluster";

std::string peer_url(int port) {
  return "http://127.0.0.1:" + std::to_string(port);
}

MemberId id_of(const std::string& url) {
  return membership::initial_member_id({*Url::parse(url)}, kToken);
}

class Mixed {
 public:
  Mixed() {
    std::string initial;
    std::vector<MemberId> ids;
    for (std::size_t i = 0; i < 4; ++i) {
      const int port = free_port();
      const std::string url = peer_url(port);
      const std::string name = "n" + std::to_string(i);
      initial += (i > 0 ? "," : "") + name + "=" + url;
      ids.push_back(id_of(url));
      town_.members.restore({ids.back(), name, {url}, {}, false});
      town_.ports[ids.back()] = std::to_string(port);
    }
    town_.cluster = membership::cluster_id(ids);
    us_ = ids.back();
    ids_ = ids;
    for (std::size_t i = 0; i < 3; ++i) {
      EtcdProcess::Options options;
      options.name = "n" + std::to_string(i);
      options.peer_port = std::stoi(town_.ports.at(ids[i]));
      options.initial_cluster = initial;
      etcds.emplace_back(options);
    }
    member.emplace(loop, town_, us_, "3.4.23");
  }

  // Runs etcdctl on another thread, so that our member keeps running meanwhile.
  CommandResult etcdctl(std::vector<std::string> words, const std::vector<std::size_t>& through,
                        std::string_view input = {}) {
    std::string endpoints;
    for (const std::size_t i : through) {
      endpoints += (endpoints.empty() ? "" : ",") + etcds[i].endpoint();
    }
    words.insert(words.begin(), {peer_program("etcdctl")->string(), "--endpoints=" + endpoints,
                                 "--command-timeout=20s"});
    CommandResult result;
    std::atomic<bool> is_done = false;
    std::thread thread{[&] {
      result = run_command(words, input);
      is_done = true;
      loop.events().post([] {});
    }};
    CHECK(loop.run_until([&] { return is_done.load(); }));
    thread.join();
    CAPTURE(result.err);
    CAPTURE(etcds[through.front()].log());
    CHECK(result.status == 0);
    return result;
  }

  LocalLoop loop;
  std::vector<EtcdProcess> etcds;
  std::optional<RaftMember> member;
  [[nodiscard]] MemberId us() const { return us_; }
  // The index of an etcd member that is not the leader. Killing the leader would lose the requests
  // sent to it, and their clients would wait in vain.
  [[nodiscard]] std::size_t follower() const { return member->node().leader() == ids_[0] ? 1 : 0; }

 private:
  Town town_{std::vector<std::uint64_t>{}};
  MemberId us_;
  std::vector<MemberId> ids_;
};

}  // namespace

TEST_CASE("a member takes part among members of etcd, as follower and as leader") {
  if (!has_etcd()) return;
  Mixed cluster;
  REQUIRE(cluster.loop.run_until([&] { return cluster.member->node().leader() != MemberId{}; }));
  // Each etcd must have stored its first entries before it is killed. Ours are only placeholders.
  for (std::size_t each = 0; each < cluster.etcds.size(); ++each) {
    CHECK(cluster.etcdctl({"put", "first", "1"}, {each}).out == "OK\n");
  }
  REQUIRE(cluster.loop.run_until([&] { return cluster.member->has_applied("first"); }));

  // A majority is three of four. With one etcd killed, every write needs our member.
  const std::size_t away = cluster.follower();
  const std::size_t one = 1 - away;
  const std::size_t other = 2;
  cluster.etcds[away].kill();
  CHECK(cluster.etcdctl({"put", "second", "2"}, {one, other}).out == "OK\n");
  REQUIRE(cluster.loop.run_until([&] { return cluster.member->has_applied("second"); }));
  CHECK(cluster.etcdctl({"get", "second"}, {one, other}).out == "second\n2\n");

  if (cluster.member->node().role() != raft::Role::leader) {
    cluster.etcdctl({"move-leader", to_hex(cluster.us())}, {one, other});
  }
  REQUIRE(
      cluster.loop.run_until([&] { return cluster.member->node().role() == raft::Role::leader; }));
  // etcd forwards the put to our member, which commits it in its term and confirms the read index.
  const std::string large(1'000'000, 'x');
  CHECK(cluster.etcdctl({"put", "third"}, {one}, large).out == "OK\n");
  CHECK(cluster.etcdctl({"get", "third", "--print-value-only"}, {other}).out == large + "\n");

  // The client sends the keep-alive to a follower, which forwards it to our member.
  const std::string granted = cluster.etcdctl({"lease", "grant", "600"}, {one}).out;
  const std::string lease = granted.substr(6, granted.find(' ', 6) - 6);
  CHECK(cluster.etcdctl({"lease", "keep-alive", "--once", lease}, {other}).out ==
        "lease " + lease + " keepalived with TTL(77)\n");
  CHECK(cluster.member->host().renewed.value() == std::stoll(lease, nullptr, 16));

  // The killed member restarts and catches up from our member.
  cluster.etcds[away].start();
  CHECK(cluster.etcdctl({"put", "fourth", "4"}, {away}).out == "OK\n");
  CHECK(cluster.etcdctl({"get", "fourth", "--print-value-only"}, {away}).out == "4\n");
  CHECK(cluster.member->node().role() == raft::Role::leader);
  CHECK(cluster.member->has_applied("fourth"));
}
