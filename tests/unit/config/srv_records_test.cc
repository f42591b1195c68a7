#include "server/config/srv_records.h"

#include <map>

#include <doctest/doctest.h>

#include "common/log/log.h"
#include "tests/unit/config/try_load.h"

using namespace quorate;
using namespace quorate::config;

namespace {

using Records = std::map<std::string, std::vector<ServiceHost>>;

// Resolves db1 to 10.0.0.1, and so on. Other names fail.
Result<Url> resolve(const Url& url) {
  const std::string_view name = url.host_name();
  if (name.starts_with("10.")) return url;
  if (!name.starts_with("db")) return Error{Code::unavailable, "lookup " + std::string{name}};
  return Url::parse(std::string{url.scheme()} + "://10.0.0." + std::string{name.substr(2)} + ':' +
                    std::string{url.port()});
}

Config member(const std::string& peer_url) {
  Config config;
  config.member.name = "mine";
  config.discovery.srv = "example.com";
  config.cluster.advertise_peer_urls = {Url::parse(peer_url).value()};
  return config;
}

// The cluster, or the error.
std::string found(const Config& config, const Records& records) {
  const auto look_up = [&](const std::string& service) -> Result<std::vector<ServiceHost>> {
    const auto each = records.find(service);
    if (each == records.end()) return Error{Code::unavailable, "lookup " + service};
    return each->second;
  };
  const auto cluster = find_initial_cluster(config, look_up, resolve, Log{});
  return cluster ? *cluster : "error: " + cluster.error().message;
}

}  // namespace

TEST_CASE("the record of our own address gets our name, the others get numbers") {
  const Records records{
      {"_etcd-server._tcp.example.com", {{0, 0, 2380, "db1"}, {0, 0, 2380, "db2"}}}};
  CHECK(found(member("http://db2:2380"), records) == "0=http://db1:2380,mine=http://db2:2380");
  CHECK(found(member("http://10.0.0.1:2380"), records) == "mine=http://db1:2380,0=http://db2:2380");
}

TEST_CASE("members with TLS have records of their own, and a suffix finds other clusters") {
  Records records{{"_etcd-server-ssl._tcp.example.com", {{0, 0, 1, "db1"}}},
                  {"_etcd-server._tcp.example.com", {{0, 0, 2, "db2"}}}};
  CHECK(found(member("https://db1:1"), records) == "mine=https://db1:1,0=http://db2:2");
  records["_etcd-server-blue._tcp.example.com"] = {{0, 0, 3, "db3"}};
  Config blue = member("http://db3:3");
  blue.discovery.srv_name = "blue";
  CHECK(found(blue, records) == "mine=http://db3:3");
}

TEST_CASE("a domain without records, or without ours, is refused") {
  CHECK(found(member("http://db1:2380"), {}) ==
        "error: no SRV records for _etcd-server-ssl (lookup _etcd-server-ssl._tcp.example.com) and "
        "no SRV records for _etcd-server (lookup _etcd-server._tcp.example.com)");
  const Records others{{"_etcd-server._tcp.example.com", {{0, 0, 2380, "db1"}}}};
  CHECK(found(member("http://db1:2381"), others) ==
        "error: no SRV record matches --initial-advertise-peer-urls of member \"mine\"; add one, "
        "or correct the flag");
}

TEST_CASE("the flags decide which SRV records are looked up") {
  const Tried tried =
      try_load({"--discovery-srv=example.com", "--discovery-srv-name=blue"}, {}, DataState::none);
  REQUIRE(tried.error.has_value());
  CHECK(std::string{tried.error->what()}.find("lookup _etcd-server-blue._tcp.example.com") !=
        std::string::npos);
}
