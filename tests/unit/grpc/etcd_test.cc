// Our gRPC client against a real etcd.
#include <doctest/doctest.h>

#include "common/grpc/channel.h"
#include "common/grpc/stub.h"
#include "proto/rpc.pb.h"
#include "tests/support/peers/certificates.h"
#include "tests/support/peers/etcd_process.h"
#include "tests/support/peers/has_etcd.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace std::chrono_literals;
using grpc::Call;
using grpc::Channel;
using grpc::ChannelOptions;
using test::EtcdProcess;

namespace pb = etcdserverpb;

namespace {

grpc::CallOptions patient() {
  return {.deadline = std::chrono::steady_clock::now() + 60s, .metadata = {}};
}

ChannelOptions to(std::vector<std::string> endpoints) {
  ChannelOptions options;
  options.endpoints = std::move(endpoints);
  options.backoff_first = 10ms;
  options.backoff_max = 100ms;
  return options;
}

struct Client {
  explicit Client(const ChannelOptions& options) : channel{loop, options, Rng{1}} {}

  Result<pb::PutResponse> put(const std::string& key, const std::string& value) {
    pb::PutRequest request;
    request.set_key(key);
    request.set_value(value);
    return grpc::call_unary<pb::PutResponse>(channel, "/etcdserverpb.KV/Put", request, patient());
  }
  Result<pb::RangeResponse> get(const std::string& key) {
    pb::RangeRequest request;
    request.set_key(key);
    return grpc::call_unary<pb::RangeResponse>(channel, "/etcdserverpb.KV/Range", request,
                                               patient());
  }
  void wait(const std::function<bool()>& done) {
    REQUIRE(loop.run_until(done, std::chrono::steady_clock::now() + 60s));
  }

  EventLoop loop;
  Channel channel;
};

// A watch stream and the responses that it received.
struct Watch {
  explicit Watch(Client& client)
      : call{client.channel.start(
            "/etcdserverpb.Watch/Watch", {},
            {.headers = nullptr,
             .message =
                 [this](std::string bytes) {
                   responses.push_back(*grpc::parse_message<pb::WatchResponse>(bytes));
                 },
             .finished = [this](grpc::Finished f) { finished = std::move(f); }})} {}

  void create(const std::string& key) {
    pb::WatchRequest request;
    request.mutable_create_request()->set_key(key);
    grpc::send(call, request);
  }

  std::vector<pb::WatchResponse> responses;
  std::optional<grpc::Finished> finished;
  Call call;
};

}  // namespace

TEST_CASE("calls, errors and large values work against etcd") {
  if (!test::has_etcd()) return;
  const EtcdProcess etcd;
  Client client{to({etcd.endpoint()})};
  REQUIRE(client.put("k", "v").has_value());
  CHECK(client.get("k")->kvs(0).value() == "v");
  CHECK(client.get("").error() == Error{Code::invalid_argument, "etcdserver: key is not provided"});

  const std::string large(1'500'000, 'L');
  REQUIRE(client.put("large", large).has_value());
  CHECK(client.get("large")->kvs(0).value() == large);
  CHECK(client.put("larger", std::string(1'600'000, 'L')).error() ==
        Error{Code::invalid_argument, "etcdserver: request is too large"});
  const pb::RangeRequest empty;
  CHECK(
      grpc::call_unary<pb::RangeResponse>(client.channel, "/etcdserverpb.KV/Nope", empty, patient())
          .error()
          .code == Code::unimplemented);
}

TEST_CASE("several watches and calls share a connection") {
  if (!test::has_etcd()) return;
  const EtcdProcess etcd;
  Client client{to({etcd.endpoint()})};
  Watch a{client};
  Watch b{client};
  a.create("a");
  b.create("b");
  client.wait([&] { return !a.responses.empty() && !b.responses.empty(); });
  CHECK(a.responses[0].created());
  REQUIRE(client.put("a", "1").has_value());
  REQUIRE(client.put("b", "2").has_value());
  client.wait([&] { return a.responses.size() == 2 && b.responses.size() == 2; });
  CHECK(a.responses[1].events(0).kv().value() == "1");
  CHECK(b.responses[1].events(0).kv().value() == "2");
  a.call.cancel();
  client.wait([&] { return a.finished.has_value(); });
  CHECK(a.finished->status.code == Code::cancelled);
  REQUIRE(client.put("b", "3").has_value());
  client.wait([&] { return b.responses.size() == 3; });
}

TEST_CASE("a lease is kept alive over a stream, which ends well after a half close") {
  if (!test::has_etcd()) return;
  const EtcdProcess etcd;
  Client client{to({etcd.endpoint()})};
  pb::LeaseGrantRequest grant;
  grant.set_ttl(100);
  const auto lease = grpc::call_unary<pb::LeaseGrantResponse>(
      client.channel, "/etcdserverpb.Lease/LeaseGrant", grant, patient());
  REQUIRE(lease.has_value());
  int responses = 0;
  std::optional<grpc::Finished> finished;
  Call call = client.channel.start(
      "/etcdserverpb.Lease/LeaseKeepAlive", {},
      {.headers = nullptr,
       .message =
           [&](const std::string& bytes) {
             CHECK(grpc::parse_message<pb::LeaseKeepAliveResponse>(bytes)->ttl() == 100);
             ++responses;
           },
       .finished = [&](grpc::Finished f) { finished = std::move(f); }});
  pb::LeaseKeepAliveRequest keep_alive;
  keep_alive.set_id(lease->id());
  for (int i = 1; i <= 3; ++i) {
    grpc::send(call, keep_alive);
    client.wait([&] { return responses == i; });
  }
  call.end_sending();
  client.wait([&] { return finished.has_value(); });
  CHECK(finished->is_ok());
}

TEST_CASE("a server stream brings a whole snapshot") {
  if (!test::has_etcd()) return;
  const EtcdProcess etcd;
  Client client{to({etcd.endpoint()})};
  for (int i = 0; i < 8; ++i) {
    REQUIRE(client.put("k" + std::to_string(i), std::string(1'000'000, 's')).has_value());
  }
  std::size_t bytes = 0;
  std::uint64_t remaining = 1;
  std::optional<grpc::Finished> finished;
  Call call = client.channel.start(
      "/etcdserverpb.Maintenance/Snapshot", patient(),
      {.headers = nullptr,
       .message =
           [&](const std::string& message) {
             const auto part = grpc::parse_message<pb::SnapshotResponse>(message);
             bytes += part->blob().size();
             remaining = part->remaining_bytes();
           },
       .finished = [&](grpc::Finished f) { finished = std::move(f); }});
  grpc::send(call, pb::SnapshotRequest{});
  call.end_sending();
  client.wait([&] { return finished.has_value(); });
  CHECK(finished->is_ok());
  CHECK(remaining == 0);
  CHECK(bytes > 8'000'000);
  CHECK(bytes % 512 == 32);
}

TEST_CASE("a killed server ends its streams, and is used again when it is back") {
  if (!test::has_etcd()) return;
  EtcdProcess etcd;
  Client client{to({"127.0.0.1:1", etcd.endpoint()})};
  REQUIRE(client.put("k", "v").has_value());
  Watch watch{client};
  watch.create("k");
  client.wait([&] { return !watch.responses.empty(); });
  etcd.kill();
  client.wait([&] { return watch.finished.has_value(); });
  CHECK(watch.finished->status.code == Code::unavailable);
  etcd.start();
  CHECK(client.get("k")->kvs(0).value() == "v");
}

TEST_CASE("TLS works with a CA, a client certificate and a server name") {
  if (!test::has_etcd()) return;
  const TempDir dir;
  const test::Ca ca{dir.path()};
  const test::Ca stranger{dir.path(), "stranger"};
  const auto server = ca.issue("etcd.test");
  const auto user = ca.issue("user");
  EtcdProcess::Options options;
  options.client_scheme = "https";
  options.more_flags = {"--cert-file=" + server.cert.string(), "--key-file=" + server.key.string(),
                        "--trusted-ca-file=" + ca.cert().string(), "--client-cert-auth"};
  const EtcdProcess etcd{options};

  const dial::TlsSettings good{.cert_file = user.cert,
                               .key_file = user.key,
                               .ca_file = ca.cert(),
                               .server_name = {},
                               .skip_verify = false};
  const auto channel_options = [&](const dial::TlsSettings& settings) {
    ChannelOptions result = to({"https://" + etcd.endpoint()});
    result.tls = dial::make_tls_context(settings).value();
    result.tls_server_name = settings.server_name;
    return result;
  };
  const auto fails_with = [&](const dial::TlsSettings& settings) {
    Client client{channel_options(settings)};
    std::string error;
    pb::RangeRequest request;
    request.set_key("k");
    const Call call = grpc::start_unary<pb::RangeResponse>(
        client.channel, "/etcdserverpb.KV/Range", request, {}, [](Result<pb::RangeResponse>) {});
    client.wait([&] {
      const auto connection_errors = client.channel.connection_errors();
      if (!connection_errors.empty()) error = connection_errors[0].error.message;
      // The server may still be starting, or may reject the client only after the handshake.
      const auto says = [&](const char* text) { return error.find(text) != std::string::npos; };
      return !error.empty() && !says("refused") && !says("no response so far");
    });
    return error;
  };

  Client works{channel_options(good)};
  CHECK(works.put("k", "v").has_value());
  dial::TlsSettings named = good;
  named.server_name = "etcd.test";
  Client by_name{channel_options(named)};
  CHECK(by_name.get("k").has_value());
  named.server_name = "other.test";
  CHECK(fails_with(named).find("certificate verify failed") != std::string::npos);
  dial::TlsSettings wrong_ca = good;
  wrong_ca.ca_file = stranger.cert();
  CHECK(fails_with(wrong_ca).find("certificate verify failed") != std::string::npos);
  wrong_ca.skip_verify = true;
  Client careless{channel_options(wrong_ca)};
  CHECK(careless.get("k").has_value());
  dial::TlsSettings anonymous = good;
  anonymous.cert_file.clear();
  anonymous.key_file.clear();
  CHECK(fails_with(anonymous).find("certificate") != std::string::npos);
}

TEST_CASE("TLS files that are missing or odd are named") {
  const auto text = [](dial::TlsSettings settings) {
    return dial::make_tls_context(settings).error().message;
  };
  dial::TlsSettings settings;
  settings.cert_file = "/nope";
  CHECK(text(settings) == "the certificate /nope needs its key; give both files");
  settings.key_file = "/nope.key";
  CHECK(text(settings) == "open /nope: no such file or directory");
  settings = {};
  settings.ca_file = "/nope.ca";
  CHECK(text(settings) == "open /nope.ca: no such file or directory");
}
