#include "ctl/v3/client/client.h"

#include <sstream>

#include <doctest/doctest.h>

#include "ctl/v3/client/watcher.h"
#include "tests/unit/ctl/v3/stream_server.h"

using namespace quorate;
using namespace quorate::ctl;
using namespace quorate::ctl::v3;

namespace {

constexpr const char* kOld = "etcdserver: revision of auth store is old";

// Refuses the first call, as a server does that authenticates by certificate while its users are
// being changed. Later calls succeed.
struct ChangingServer {
  using Session = test::ScriptedPeer::Session;

  explicit ChangingServer(EventLoop& l) : loop{l}, peer{l} {
    peer.on_connect = [this](Session& session) {
      session.h2().on_end = [this, &session](std::int32_t stream) {
        if (++calls > 1) {
          session.h2().respond(stream, pb::PutResponse{}.SerializeAsString());
          return;
        }
        session.h2().send_only(stream, {{":status", "200"},
                                        {"content-type", "application/grpc"},
                                        {"grpc-status", "3"},
                                        {"grpc-message", kOld}});
      };
    };
  }

  std::unique_ptr<Client> client(const std::string& token = {}) {
    ClientConfig config;
    config.endpoints = {peer.endpoint()};
    config.login = config.login.with_token(token);
    return std::move(Client::make(loop, config, err)).value();
  }

  EventLoop& loop;
  test::ScriptedPeer peer;
  std::ostringstream err;
  int calls = 0;
};

}  // namespace

TEST_CASE("the time to reach a server counts from the first call") {
  using namespace std::chrono_literals;
  EventLoop loop;
  std::ostringstream err;
  ClientConfig config;
  config.endpoints = {"unix:///nonexistent/quorate.sock"};
  config.dial_timeout = 1ms;
  const auto client = std::move(Client::make(loop, config, err)).value();
  (void)loop.run_until([] { return false; }, std::chrono::steady_clock::now() + 2ms);
  const auto call = client->open(rpc::kWatch, {});
  (void)loop.run_until([&] { return !err.str().empty(); }, std::chrono::steady_clock::now() + 20s);
  CHECK(err.str().starts_with("cannot reach"));
}

TEST_CASE("a call with a certificate is retried while users are changed") {
  EventLoop loop;
  SUBCASE("a call") {
    ChangingServer server{loop};
    const auto client = server.client();
    CHECK(client->call(rpc::kPut, {}, std::nullopt).has_value());
    CHECK(server.calls == 2);
  }
  SUBCASE("a call beside others") {
    ChangingServer server{loop};
    const auto client = server.client();
    std::optional<Result<pb::PutResponse>> response;
    const auto call = client->core().start(
        rpc::kPut, {}, {}, [&](Result<pb::PutResponse> result) { response = std::move(result); });
    loop.run_until([&] { return response.has_value(); });
    CHECK(response->has_value());
    CHECK(server.calls == 2);
  }
  SUBCASE("a call with many answers") {
    ChangingServer server{loop};
    const auto client = server.client();
    int parts = 0;
    const Status done = client->receive(rpc::kSnapshot, pb::SnapshotRequest{}, std::nullopt,
                                        [&](const std::string&) -> Status {
                                          ++parts;
                                          return {};
                                        });
    CHECK(done.has_value());
    CHECK(parts == 1);
    CHECK(server.calls == 2);
  }
  SUBCASE("a call with a given token is not retried") {
    ChangingServer server{loop};
    const auto client = server.client("signed");
    const auto response = client->call(rpc::kPut, {}, std::nullopt);
    REQUIRE(!response);
    CHECK(response.error().message == kOld);
    CHECK(server.calls == 1);
  }
}

TEST_CASE("a watch that is refused while users are changed is retried") {
  EventLoop loop;
  StreamServer<pb::WatchRequest> server{loop};
  int creations = 0;
  server.on_request = [&](const StreamServer<pb::WatchRequest>::Asked& asked) {
    pb::WatchResponse response;
    response.set_created(true);
    response.mutable_header()->set_revision(7);
    if (++creations == 1) {
      response.set_canceled(true);
      response.set_cancel_reason(std::string{"rpc error: code = InvalidArgument desc = "} + kOld);
    }
    server.respond(asked, response);
    if (creations == 2) {
      response.set_created(false);
      server.send(asked, response);
    }
  };
  const auto client = server.client(loop);
  const Status done = watch_until(*client, pb::WatchCreateRequest{},
                                  [](const pb::WatchResponse&) { return Visit::done; });
  CHECK(done.has_value());
  CHECK(creations == 2);
}
