#include "server/v3/rpc/caller.h"

#include <doctest/doctest.h>

#include "server/auth/errors.h"
#include "server/net/loop/timer_wheel.h"
#include "server/v3/rpc/dispatch.h"
#include "tests/sim/manual_executor.h"
#include "tests/unit/replica/hand_member.h"
#include "tests/unit/v3/recorded_call.h"

using namespace quorate;
using namespace quorate::v3;
using test::RecordedCall;
using test::RecordedCallPtr;
namespace pb = etcdserverpb;

namespace {

RecordedCallPtr call_with(const std::string& token, const std::string& common_name = {},
                          auth::Via via = auth::Via::grpc) {
  CallContext context;
  context.via = via;
  context.token = token;
  context.common_name = common_name;
  return new RecordedCall{std::move(context)};
}

std::vector<std::string> handled;
void handle(Services& /*services*/, const CallPtr& /*call*/, std::string_view message) {
  handled.emplace_back(message);
}

class NoMaintenance final : public replica::MaintenancePort {
 public:
  std::unique_ptr<replica::SnapshotStream> open_snapshot() override { return nullptr; }
  void defragment(HasTime /*has_time*/, Callback<void(Status)> done) override { done(Status{}); }
};

struct World {
  World() {
    member.run();
    for (const char* name : {"root", "u"}) {
      pb::AuthUserAddRequest user;
      user.set_name(name);
      must(user);
    }
    pb::AuthUserGrantRoleRequest grant;
    grant.set_user("root");
    grant.set_role("root");
    must(grant);
    method.handle = handle;
    handled.clear();
  }

  template <class Request>
  void must(const Request& request) {
    const auto response = member.propose({}, request);
    member.run();
    REQUIRE(response->error() == "ok");
  }
  void enable() { must(pb::AuthEnableRequest{}); }
  std::string token_of(const std::string& user) {
    return *member.tokens.assign({user, {}, "letters of " + user, Index{1}});
  }
  [[nodiscard]] std::string who(const RecordedCallPtr& call) const {
    const auto caller = caller_of(services, *call);
    return caller ? caller->username : caller.error().message;
  }

  replica::testing::HandMember member;
  sim::ManualExecutor executor;
  auth::PasswordChecker passwords{{}, member.secrets, executor, executor};
  NoMaintenance maintenance;
  net::TimerWheel timers;
  http::ResponseBudget budget{std::size_t{1} << 20, std::chrono::seconds{1}, timers};
  Services services{*member.replica, maintenance, passwords, budget, {}};
  Method method;
};

}  // namespace

TEST_CASE("while authentication is off, no call is checked") {
  World world;
  const auto call = call_with("nonsense", "root");
  world.services.has_certificate_users = true;
  CHECK(world.who(call).empty());
  CHECK(permit(world.services, *call, auth::Action::snapshot));
  CHECK(knows_caller(world.services, *call));
}

TEST_CASE("a token or a certificate identifies the caller") {
  World world;
  world.enable();
  const std::string token = world.token_of("u");
  CHECK(world.who(call_with({})).empty());
  CHECK(world.who(call_with(token)) == "u");
  CHECK(world.who(call_with("nonsense")) == etcd_error::kInvalidToken().message);
  // A certificate names the user only if that is enabled, and never over the gateway
  // (CVE-2018-16886).
  CHECK(world.who(call_with({}, "root")).empty());
  world.services.has_certificate_users = true;
  CHECK(world.who(call_with({}, "root")) == "root");
  CHECK(world.who(call_with(token, "root")) == "u");
  CHECK(world.who(call_with({}, "root", auth::Via::gateway)).empty());
  CHECK(world.who(call_with(token, "root", auth::Via::gateway)) == "u");
}

TEST_CASE("a call that is not permitted fails") {
  World world;
  world.enable();
  const auto refusal = [&](const std::string& token) {
    const auto call = call_with(token);
    const bool is_permitted = permit(world.services, *call, auth::Action::snapshot);
    CHECK(is_permitted == !call->error.has_value());
    return call->error ? call->error->message : "none";
  };
  CHECK(refusal({}) == etcd_error::kUserEmpty().message);
  CHECK(refusal("nonsense") == etcd_error::kInvalidToken().message);
  CHECK(refusal(world.token_of("u")) == etcd_error::kPermissionDenied().message);
  CHECK(refusal(world.token_of("root")) == "none");
}

TEST_CASE("a token that another member may have made a moment ago is waited for") {
  World world;
  world.enable();
  const std::string behind = std::to_string(world.member.replica->applied().value() - 1);
  const std::string ahead = std::to_string(world.member.replica->applied().value());
  dispatch(world.method, world.services, call_with({}), "nobody's");
  dispatch(world.method, world.services, call_with(world.token_of("u")), "u's");
  dispatch(world.method, world.services, call_with("letters." + behind), "an old one");
  CHECK(handled == std::vector<std::string>{"nobody's", "u's", "an old one"});
  dispatch(world.method, world.services, call_with("letters." + ahead), "a new one");
  CHECK(handled.size() == 3);
  world.member.run();
  REQUIRE(handled.size() == 4);
  CHECK(handled.back() == "a new one");
}

TEST_CASE("a call that waits for its token fails with the server") {
  World world;
  world.enable();
  const auto call = call_with("letters.99999");
  dispatch(world.method, world.services, call, "never");
  world.member.replica->stop();
  CHECK(handled.empty());
  REQUIRE(call->error.has_value());
  CHECK(call->error->message == "etcdserver: server stopped");
}

TEST_CASE("a client's version counts by its numbers") {
  for (const char* text : {"", "3.4", "3.5", "3.5.30", "2.9", "unknown", "3", "3."}) {
    CHECK(client_version_of(text) == ClientVersion::before_3_6);
  }
  for (const char* text : {"3.6", "3.7.1", "3.10", "4.0"}) {
    CHECK(client_version_of(text) == ClientVersion::since_3_6);
  }
  CHECK(client_version_of("3.\xff") == ClientVersion::invalid);
}

TEST_CASE("a call that has ended proposes nothing") {
  World world;
  const auto call = call_with({});
  call->end({Code::deadline_exceeded, "context deadline exceeded"});
  propose(world.services, call, pb::AuthEnableRequest{}, {}, [](const auto&, const auto&) {});
  world.member.run();
  CHECK_FALSE(world.services.replica.access().is_on());
}
