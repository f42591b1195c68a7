#include "server/v2store/auth/access.h"

#include <string>

#include <doctest/doctest.h>

#include "tests/unit/v2store/requests.h"

using namespace quorate;
using namespace quorate::v2store;

namespace {

struct World {
  StartedV2Store store{};
  Access access{store};

  void put(const std::string& key, const std::string& json) {
    Request command = request(Operation::set, "", json);
    command.key = std::string{kAuth} + key;
    REQUIRE(store.apply(command).has_value());
  }
  bool may(KeyUse::Kind kind, const std::string& user, const std::string& path,
           bool is_recursive = false) {
    const auto record = user.empty() ? std::nullopt : access.find_user(user);
    REQUIRE(record.has_value() != user.empty());
    return access.permits(record, {kind, path, is_recursive});
  }
};

constexpr auto kRead = KeyUse::Kind::read;
constexpr auto kWrite = KeyUse::Kind::write;

}  // namespace

TEST_CASE("authentication is off until the v2 store says that it is on") {
  World world;
  CHECK(!world.access.is_enabled());
  world.put("/enabled", "false");
  CHECK(!world.access.is_enabled());
  world.put("/enabled", "true");
  CHECK(world.access.is_enabled());
}

TEST_CASE("a pattern with a star matches a prefix, and any other pattern matches one key") {
  World world;
  world.put("/roles/r",
            R"({"role":"r","permissions":{"kv":{"read":["/a/*","/b"],"write":["/c"]}}})");
  world.put("/users/u", R"({"user":"u","roles":["missing","r"]})");
  CHECK(world.may(kRead, "u", "/a/x"));
  CHECK(world.may(kRead, "u", "/a/"));
  CHECK(!world.may(kRead, "u", "/a"));
  CHECK(world.may(kRead, "u", "/b"));
  CHECK(!world.may(kRead, "u", "/b/x"));
  CHECK(!world.may(kWrite, "u", "/a/x"));
  CHECK(world.may(kWrite, "u", "/c"));
}

TEST_CASE("a recursive request needs a pattern with a star, except for guests") {
  World world;
  for (const char* name : {"r", "guest"}) {
    world.put(std::string{"/roles/"} + name,
              R"({"role":"r","permissions":{"kv":{"read":["/p/*","/b"],"write":null}}})");
  }
  world.put("/users/u", R"({"user":"u","roles":["r"]})");
  CHECK(!world.may(kRead, "u", "/p", true));
  CHECK(world.may(kRead, "u", "/p/", true));
  CHECK(!world.may(kRead, "u", "/b", true));
  CHECK(world.may(kRead, "", "/b", true));
}

TEST_CASE("without a role for guests they may do nothing, and root may do everything") {
  World world;
  world.put("/users/root", R"({"user":"root","password":"hash","roles":null})");
  world.put("/users/u", R"({"user":"u","roles":null})");
  CHECK(!world.may(kRead, "", "/a"));
  CHECK(!world.may(kRead, "u", "/a"));
  CHECK(world.may(kWrite, "root", "", true));
  CHECK(Access::may_administer(world.access.find_user("root")));
  CHECK(!Access::may_administer(world.access.find_user("u")));
  CHECK(!Access::may_administer({}));
}

TEST_CASE("a name leads to no other record than its own") {
  World world;
  world.put("/users/u/deep", R"({"user":"u"})");
  world.put("/roles/r", R"({"role":"r"})");
  for (const char* name : {"", ".", "..", "../roles/r", "u", "u/deep", "/", "nobody"}) {
    INFO(name);
    CHECK(!world.access.find_user(name));
  }
  world.put("/users/broken", "{");
  CHECK(!world.access.find_user("broken"));
}
