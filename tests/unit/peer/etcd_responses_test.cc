// On the peer port, etcd and this server give the same responses to bad requests.
#include <doctest/doctest.h>

#include "common/http/client.h"
#include "server/membership/ids.h"
#include "server/peer/wire/message_codec.h"
#include "tests/support/peers/etcd_process.h"
#include "tests/support/peers/has_etcd.h"
#include "tests/unit/peer/peer_host.h"

using namespace quorate;
using namespace quorate::test;

namespace {

std::string response_of(LocalLoop& loop, const std::string& url, const http::Request& request) {
  http::Client client{loop.events(), *Url::parse(url)};
  std::optional<std::string> out;
  const http::Fetch fetch{
      loop.events(), client, request, {}, [&](const Result<http::Response>& response) {
        if (!response) {
          out = response.error().message;
          return;
        }
        const auto& head = response->head;
        out = std::to_string(head.status) + " " + response->body;
        for (const char* name : {"content-type", "allow"}) {
          *out += std::string{name} + "=" + std::string{head.find(name)} + "\n";
        }
        if (!head.find("x-etcd-cluster-id").empty()) *out += "has a cluster\n";
      }};
  REQUIRE(loop.run_until([&] { return out.has_value(); }));
  return *out;
}

}  // namespace

TEST_CASE("refusals are the same as etcd's") {
  if (!has_etcd()) return;
  const EtcdProcess::Options options;
  const EtcdProcess etcd{options};
  const std::string etcd_url = "http://127.0.0.1:" + std::to_string(options.peer_port);
  REQUIRE(etcd.prints("serving client traffic insecurely"));

  LocalLoop loop;
  const MemberId id = membership::initial_member_id({*Url::parse(etcd_url)}, "etcd-cluster");
  Town town{{id.value(), 0x99}};  // a single server refuses more than etcd
  town.cluster = membership::cluster_id({id});
  PeerHost host{loop, town, id, {}, {}, "3.4.23"};
  const std::string our_url = "http://127.0.0.1:" + town.ports.at(id);

  const peer::Identity requester{MemberId{0x77}, town.cluster, "3.4.23", "3.0.0", {}};
  peer::Identity stranger = requester;
  stranger.cluster = ClusterId{1};
  peer::Identity old = requester;
  old.version = "2.3.8";
  const http::Headers good = peer::peer_headers_of(requester);

  std::string heartbeat;
  peer::append_message({.type = raft::MessageType::heartbeat, .to = id, .from = MemberId{0x77}},
                       heartbeat);
  std::string framed(8, '\0');
  framed.back() = static_cast<char>(heartbeat.size());
  framed += heartbeat;

  const std::vector<http::Request> requests{
      {.target = "/raft"},
      {.target = "/raft/snapshot"},
      {.method = "POST", .target = "/raft/stream/message/77"},
      {.method = "POST", .target = "/raft"},
      {.method = "POST", .target = "/raft", .headers = peer::peer_headers_of(stranger)},
      {.method = "POST", .target = "/raft", .headers = peer::peer_headers_of(old)},
      {.method = "POST", .target = "/raft", .headers = good, .body = "garbage"},
      {.method = "POST", .target = "/raft", .headers = good, .body = heartbeat},
      {.method = "POST", .target = "/raft/snapshot", .headers = good, .body = framed},
      {.method = "POST", .target = "/raft/snapshot", .headers = good},
      {.target = "/leases"},
      {.method = "POST", .target = "/leases", .body = "garbage"},
      {.method = "POST", .target = "/leases", .body = std::string{"\x08\x00", 2}},
      {.target = "/raft/stream/message/77"},
      {.target = "/raft/stream/message/77", .headers = peer::peer_headers_of(stranger)},
      {.target = "/raft/stream/message/77", .headers = good},
      {.target = "/raft/stream/msgapp/77", .headers = good},
      {.target = "/raft/stream/msgappv2/77", .headers = good},
      {.target = "/raft/stream/other/77", .headers = good},
      {.target = "/raft/stream/message/xyz", .headers = good},
      {.target = "/raft/stream/message", .headers = good},
      {.target = "/raft/stream/", .headers = good},
  };
  for (const http::Request& request : requests) {
    CAPTURE(request.method);
    CAPTURE(request.target);
    CAPTURE(request.body);
    std::string expected = response_of(loop, etcd_url, request);
    // etcd omits the header Allow at /leases, although a 405 needs it.
    if (request.target == "/leases" && expected.starts_with("405")) {
      expected.insert(expected.size() - 1, "POST");
    }
    CHECK(response_of(loop, our_url, request) == expected);
  }
}
