// Random requests to /v2/auth, to a running etcd 3.4 and to us.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "server/v2store/auth/administration.h"
#include "tests/unit/common/test_seed.h"
#include "tests/unit/v2store/etcd_pair.h"

using namespace quorate;
using namespace quorate::v2store;

namespace {

class AuthDuel {
 public:
  explicit AuthDuel(std::uint64_t seed) : rng_{seed} {}

  void run(int steps) {
    for (int step = 0; step < steps; ++step) {
      CAPTURE(step);
      const std::string name = any({"a", "b", "guest", "root"});
      switch (rng_.below(8)) {
        case 0:
          compare("GET", "/users", {}, administration_.list_users());
          break;
        case 1:
          compare("GET", "/roles", {}, administration_.list_roles());
          break;
        case 2:
          compare("GET", "/users/" + name, {}, administration_.show_user(name));
          compare("GET", "/roles/" + name, {}, administration_.show_role(name));
          break;
        case 3:
          carry_out("DELETE", "/users/" + name, {}, administration_.remove_user(name));
          break;
        case 4:
          carry_out("DELETE", "/roles/" + name, {}, administration_.remove_role(name));
          break;
        case 5:
        case 6:
          put_user(name);
          break;
        default:
          put_role(name);
      }
    }
  }

  void switch_on_and_off() {
    carry_out("PUT", "/enable", {}, administration_.enable());
    put("/users/root", R"({"user":"root","password":"p"})");
    carry_out("PUT", "/enable", {}, administration_.enable());
    CHECK(access_.is_enabled());
    pair_.theirs().log_in("root", "p");
    carry_out("PUT", "/enable", {}, administration_.enable());
    compare("GET", "/enable", {}, administration_.show_enabled());
    carry_out("DELETE", "/users/root", {}, administration_.remove_user("root"));
    carry_out("DELETE", "/enable", {}, administration_.disable());
    carry_out("DELETE", "/enable", {}, administration_.disable());
  }

 private:
  std::string any(std::vector<std::string> of) { return of[rng_.below(of.size())]; }
  std::string list(std::vector<std::string> of) {
    std::erase_if(of, [&](const std::string&) { return rng_.chance(1, 2); });
    std::string out = "[";
    for (const std::string& each : of) out += (out == "[" ? "\"" : ",\"") + each + '"';
    return out + ']';
  }
  std::string maybe(const std::string& name, const std::string& json) {
    return rng_.chance(1, 3) ? ",\"" + name + "\":" + json : "";
  }
  // Without "/*": only etcd refuses to revoke it from a role guest that lacks it.
  std::string permissions() {
    return R"({"kv":{"read":)" + list({"/a", "/b/*"}) + R"(,"write":)" + list({"/d*", "/c"}) + "}}";
  }

  void put_user(const std::string& name) {
    put("/users/" + name, R"({"user":")" + name + '"' + maybe("password", R"("p")") +
                              maybe("roles", list({"a", "b"})) + maybe("grant", list({"a", "b"})) +
                              maybe("revoke", list({"a", "guest"})) + '}');
  }
  void put_role(const std::string& name) {
    put("/roles/" + name, R"({"role":")" + name + '"' + maybe("permissions", permissions()) +
                              maybe("grant", permissions()) + maybe("revoke", permissions()) + '}');
  }
  void put(const std::string& path, const std::string& body) {
    if (path.starts_with("/users")) {
      const auto request = parse_user(body).value();
      // Every hash differs, as bcrypt's salted hashes do.
      const std::string hash =
          request.user.password.empty() ? "" : "hash " + std::to_string(++hashes_);
      carry_out("PUT", path, body, administration_.put_user(request, hash));
    } else {
      carry_out("PUT", path, body, administration_.put_role(parse_role(body).value()));
    }
  }

  void carry_out(const std::string& method, const std::string& path, const std::string& body,
                 const Plan& plan) {
    for (const Command& command : plan.commands) {
      REQUIRE(pair_.ours().apply(command).has_value());
    }
    compare(method, path, body, plan.reply);
    const std::string index = pair_.theirs().ask("GET", "/v2/keys/").etcd_index;
    REQUIRE(index == std::to_string(pair_.ours().index().value()));
  }
  void compare(const std::string& method, const std::string& path, const std::string& body,
               const Reply& ours) {
    CAPTURE(method);
    CAPTURE(path);
    CAPTURE(body);
    const auto theirs = pair_.theirs().ask(method, "/v2/auth" + path, body);
    REQUIRE(theirs.body == ours.body);
    REQUIRE(theirs.status == ours.status);
  }

  Rng rng_;
  EtcdPair pair_;
  Administration administration_{pair_.ours()};
  Access access_{pair_.ours()};
  int hashes_ = 0;
};

}  // namespace

TEST_CASE("etcd administers users and roles as we do") {
  if (!has_etcd()) return;
  for (const std::uint64_t seed : test_seeds(1)) {
    INFO("again: QUORATE_SEED=", seed, " v2store_etcd_test -tc='etcd administers*'");
    AuthDuel{seed}.run(400);
  }
}

TEST_CASE("etcd switches authentication on and off as we do") {
  if (!has_etcd()) return;
  AuthDuel{1}.switch_on_and_off();
}
