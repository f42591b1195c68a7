#include <string>

#include <doctest/doctest.h>

#include "ctl/v2/node.h"

namespace {

using quorate::ctl::v2::parse_key_response;

}  // namespace

TEST_CASE("a response of v2 is read with all fields of its nodes") {
  const auto response = parse_key_response(
      R"({"action":"update","node":{"key":"/d","dir":true,"nodes":[{"key":"/d/e","dir":true,)"
      R"("nodes":[{"key":"/d/e/a","value":"\u003c"}],"modifiedIndex":6},{"key":"/d/f","ttl":-2}],)"
      R"("expiration":"soon","ttl":9,"modifiedIndex":18446744073709551615,"createdIndex":4},)"
      R"("prevNode":{"key":"/d","value":"old"}})");
  REQUIRE(response.has_value());
  CHECK(response->action == "update");
  CHECK(response->previous->value == "old");
  const auto& node = response->node;
  CHECK(node.is_directory);
  CHECK(node.expiration == "soon");
  CHECK(node.ttl == 9);
  CHECK(node.created == 4);
  CHECK(node.modified == UINT64_MAX);
  REQUIRE(node.children->size() == 2);
  CHECK(node.children->at(0).modified == 6);
  CHECK(node.children->at(0).children->at(0).value == "<");
  CHECK(node.children->at(1).ttl == -2);
  CHECK_FALSE(node.children->at(1).children);
}

TEST_CASE("unknown fields in a response of v2 are skipped") {
  const auto response = parse_key_response(
      R"({"more":{"action":"no","node":{"key":"no"}},"prevNode":null,)"
      R"("node":{"key":"/a","value":5,"nodes":null,"more":[{"key":"no"},["no"]],"ttl":1.5}})");
  REQUIRE(response.has_value());
  CHECK(response->action.empty());
  CHECK(response->node.key == "/a");
  CHECK(response->node.value.empty());
  CHECK_FALSE(response->node.children);
  CHECK_FALSE(response->previous);
}

TEST_CASE("pages of other servers are not taken for responses of v2") {
  for (const char* body : {"", "<html>", "5", "\"node\"", "[{\"node\":{}}]", "{}", "{\"node\":[]}",
                           "{\"node\":{}", "{\"node\":{}} more"}) {
    CAPTURE(body);
    CHECK_FALSE(parse_key_response(body).has_value());
  }
  std::string deep = R"({"node":)";
  for (int i = 0; i < 100'000; ++i) deep += R"({"nodes":[)";
  for (int i = 0; i < 100'000; ++i) deep += "]}";
  CHECK_FALSE(parse_key_response(deep + '}').has_value());
}
