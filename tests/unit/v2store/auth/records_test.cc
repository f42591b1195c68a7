#include "server/v2store/auth/records.h"

#include <string>

#include <doctest/doctest.h>

using namespace quorate::v2store;

namespace {

template <class Record>
std::string json_of(const Record& record) {
  return to_json(record).text();
}

}  // namespace

TEST_CASE("records are written as etcd writes them, null and empty lists apart") {
  CHECK(json_of(UserRecord{"a<b", "hash", {}}) ==
        R"({"user":"a\u003cb","password":"hash","roles":null})");
  const std::vector<std::string> none;
  CHECK(json_of(UserRecord{"u", "", none}) == R"({"user":"u","roles":[]})");
  const std::vector<std::string> both{"/a", "/b*"};
  CHECK(json_of(RoleRecord{"r", {both, {}}}) ==
        R"({"role":"r","permissions":{"kv":{"read":["/a","/b*"],"write":null}}})");
}

TEST_CASE("a request is read as Go reads JSON") {
  const auto user = parse_user(
      R"( {"User":"u","PASSWORD":"p","roles":null,"grant":["a"],"revoke":[],"more":{}} trailing)");
  REQUIRE(user.has_value());
  CHECK(user->user == UserRecord{"u", "p", {}});
  CHECK(user->grant == std::vector<std::string>{"a"});
  CHECK(user->revoke == std::vector<std::string>{});
  const auto role = parse_role(R"({"role":"r","grant":{"kv":{"write":["/w"]}},"revoke":{}})");
  REQUIRE(role.has_value());
  CHECK(role->role.permissions.is_empty());
  CHECK(role->grant.write == std::vector<std::string>{"/w"});
  CHECK(!role->grant.read);
  CHECK(parse_user("null").has_value());
}

TEST_CASE("a malformed record is refused") {
  for (const char* json : {"", "{", "[]", "7", R"({"user":7})", R"({"user":"u","roles":"r"})",
                           R"({"user":"u","roles":[1]})", R"({"user":"u","grant":{}})"}) {
    INFO(json);
    CHECK(!parse_user(json));
  }
  for (const char* json : {R"({"role":[]})", R"({"permissions":[]})", R"({"permissions":{"kv":7}})",
                           R"({"grant":{"kv":{"read":["/a",1]}}})"}) {
    INFO(json);
    CHECK(!parse_role(json));
  }
}
