#include "ctl/migrate/v2_keys.h"

#include <doctest/doctest.h>

using namespace quorate::ctl;
using namespace quorate::ctl::migrate;

namespace {

v2::Node tree(const std::string& nodes) {
  const auto response =
      v2::parse_key_response(R"({"action":"get","node":{"dir":true,"nodes":)" + nodes + "}}");
  REQUIRE(response.has_value());
  return response->node;
}

std::string names(const std::vector<FlatKey>& keys) {
  std::string text;
  for (const FlatKey& key : keys) {
    text += key.name + '=' + key.value + ' ' + std::to_string(key.ttl) + '\n';
  }
  return text;
}

}  // namespace

TEST_CASE("values keep their paths, directories are gone") {
  CHECK(names(flatten(tree(R"([{"key":"/a","value":"1"},
                               {"key":"/d","dir":true,"nodes":[{"key":"/d/b","value":""}]},
                               {"key":"/empty","dir":true}])"))) == "/a=1 0\n/d/b= 0\n");
}

TEST_CASE("a key lives as long as all directories above it") {
  CHECK(names(flatten(tree(R"([{"key":"/d","dir":true,"expiration":"x","ttl":9,"nodes":[
            {"key":"/d/1","value":"a"},
            {"key":"/d/2","value":"b","expiration":"x","ttl":5},
            {"key":"/d/3","value":"c","expiration":"x","ttl":50},
            {"key":"/d/4","value":"over","expiration":"x"}]}])"))) ==
        "/d/1=a 9\n/d/2=b 5\n/d/3=c 9\n");
}
