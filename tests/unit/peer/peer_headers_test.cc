#include "server/peer/wire/peer_headers.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::peer;

namespace {

const Identity kMe{MemberId{0xabc}, ClusterId{0x123}, "3.5.30", "3.0.0", {"http://10.0.0.1:2380"}};

net::Headers headers_of(const http::Headers& list) {
  net::Headers out;
  for (const http::Header& header : list) {
    std::string name = header.name;
    for (char& c : name) c = static_cast<char>(std::tolower(c));
    out.add(name, header.value);
  }
  return out;
}

int status_of(const std::optional<Refusal>& refusal) {
  return refusal ? refusal->status : 200;
}

}  // namespace

TEST_CASE("members of one cluster understand each other") {
  const http::Headers peer_headers = peer_headers_of(kMe);
  const net::Headers headers = headers_of(peer_headers);
  CHECK_FALSE(check_peer_headers(kMe, headers));
  CHECK(peer_urls_of(headers) == kMe.peer_urls);
  CHECK(headers.find("x-server-from") == "abc");
}

TEST_CASE("members of other clusters and of versions too far away are turned away") {
  const auto refusal = [](std::string version, std::string least, std::string cluster) {
    http::Headers list;
    if (!version.empty()) list.push_back({"x-server-version", std::move(version)});
    if (!least.empty()) list.push_back({"x-min-cluster-version", std::move(least)});
    list.push_back({"x-etcd-cluster-id", std::move(cluster)});
    const auto found = check_peer_headers(kMe, headers_of(list));
    return found ? std::string{found->text} : "";
  };
  CHECK(refusal("3.5.30", "3.0.0", "123") == "");
  CHECK(refusal("3.0.0", "3.5.99", "123") == "");
  CHECK(refusal("3.6.0-alpha.0", "3.0.0", "123") == "");
  CHECK(refusal("4.0.0", "3.0.0", "123") == "");
  CHECK(refusal("2.3.8", "2.0.0", "123") == "incompatible version");
  CHECK(refusal("3.7.0", "3.6.0", "123") == "incompatible version");
  CHECK(refusal("", "3.0.0", "123") == "incompatible version");
  CHECK(refusal("three", "3.0.0", "123") == "incompatible version");
  CHECK(refusal("3.5", "3.0.0", "123") == "incompatible version");
  CHECK(refusal("3.5.30", "3.0.0", "124") == "cluster ID mismatch");
  CHECK(refusal("2.3.8", "2.0.0", "124") == "incompatible version");  // checked first
}

TEST_CASE("addresses that cannot be used are not taken over") {
  const auto urls = [](const char* value) {
    return peer_urls_of(headers_of({{"x-peerurls", value}}));
  };
  CHECK(urls("http://b:2,http://a:1") == std::vector<std::string>{"http://a:1", "http://b:2"});
  CHECK(urls("").empty());
  CHECK(urls("a:1").empty());
  CHECK(peer_urls_of(headers_of({})).empty());
}

TEST_CASE("a stream's path names its kind and the requesting member") {
  for (const StreamKind kind : {StreamKind::append, StreamKind::message}) {
    const auto asked = parse_stream_path(stream_path(kind, MemberId{0xbeef}));
    REQUIRE(asked.has_value());
    CHECK(asked->kind == kind);
    CHECK(asked->from == MemberId{0xbeef});
  }
  const auto refusal = [](std::string_view path) {
    const auto asked = parse_stream_path(path);
    return asked ? status_of({}) : status_of(asked.error());
  };
  CHECK(stream_path(StreamKind::append, MemberId{0xbeef}) == "/raft/stream/msgapp/beef");
  CHECK(refusal("/raft/stream/other/1") == 404);
  CHECK(refusal("/raft/stream/message") == 404);
  CHECK(refusal("/raft/stream/message/") == 404);
  CHECK(refusal("/raft/stream/message/xyz") == 404);
  CHECK(refusal("/raft/stream/message/1/2") == 404);
}
