// The discovery protocol of etcd 3.6 and later: keys in a v3 store.
#include <algorithm>
#include <filesystem>
#include <optional>

#include "common/client/client.h"
#include "common/client/errors.h"
#include "common/client/login_rule.h"
#include "common/text/comma_list.h"
#include "common/text/prefix_end.h"
#include "proto/rpc.pb.h"
#include "server/bootstrap/discovery/service.h"

namespace quorate::discovery {
namespace {

namespace pb = etcdserverpb;

// Go's gRPC raises shorter times to this. Servers close connections that ping much more often.
constexpr std::chrono::nanoseconds kKeepaliveTimeMin = std::chrono::seconds{10};

// As Go's path.Join: doubled slashes and dots in a token do not count.
std::string registry_key(const std::string& token, const char* rest) {
  return std::filesystem::path{"/_etcd/registry/" + token + '/' + rest}.lexically_normal();
}

client::Login login_of(const config::DiscoveryConfig& settings,
                       const std::vector<std::string>& endpoints) {
  if (settings.password.empty()) return {};
  return {{settings.user, settings.password}, endpoints};
}

// A wrong login or a missing permission stays wrong. A stale token is mended by the next login.
bool is_final(const Error& error) {
  if (mentions(error.message, client::kOldAuthRevision)) return false;
  return error.code == Code::invalid_argument || error.code == Code::permission_denied;
}

class V3Service final : public Service {
 public:
  V3Service(EventLoop& loop, const config::DiscoveryConfig& settings,
            const grpc::ChannelOptions& options)
      : loop_{loop},
        settings_{settings},
        size_key_{registry_key(settings.token, "_config/size")},
        members_key_{registry_key(settings.token, "members")},
        client_{loop, options, login_of(settings, options.endpoints)} {}

  Result<Registry> read() override {
    if (const Status done = log_in(); !done) return done.error();
    const auto size_found = range(size_key_, "");
    if (!size_found) return size_found.error();
    if (size_found->kvs().empty()) return size_not_found(size_key_);
    const auto size = parse_size(size_found->kvs(0).value());
    if (!size) return size.error();
    const auto found = range(members_key_, *end_of_prefix(members_key_));
    if (!found) return found.error();
    Registry registry{*size, {}, static_cast<std::uint64_t>(found->header().revision())};
    for (const auto& pair : found->kvs()) {
      // etcd does not count such a key as a member, and all must count alike.
      if (pair.value().find('=') == std::string::npos) continue;
      registry.members.push_back(
          {pair.key().substr(std::min(members_key_.size() + 1, pair.key().size())),
           std::string{trimmed(pair.value())}, static_cast<std::uint64_t>(pair.create_revision())});
    }
    return registry;
  }

  Status enroll(const Registration& self) override {
    pb::PutRequest request;
    request.set_key(members_key_ + '/' + self.id);
    request.set_value(self.value);
    const auto put = call(rpc::kPut, request);
    return put ? Status{} : put.error();
  }

  Status await_change(std::uint64_t revision, std::chrono::nanoseconds time) override {
    std::optional<Status> outcome;
    const auto on_message = [&](const std::string& bytes) {
      const auto response = grpc::parse_message<pb::WatchResponse>(bytes);
      if (!response) {
        outcome = response.error();
      } else if (!response->events().empty() || response->compact_revision() != 0) {
        outcome = Status{};
      } else if (response->canceled()) {
        outcome = Error{Code::unavailable, "the watch was canceled: " + response->cancel_reason()};
      }
    };
    grpc::Call watch = client_.open(
        rpc::kWatch, {},
        {.headers = {}, .message = on_message, .finished = [&](const grpc::Finished& finished) {
           outcome = finished.status;
         }});
    pb::WatchRequest request;
    request.mutable_create_request()->set_key(members_key_);
    request.mutable_create_request()->set_range_end(*end_of_prefix(members_key_));
    request.mutable_create_request()->set_start_revision(static_cast<std::int64_t>(revision + 1));
    grpc::send(watch, request);
    loop_.run_until([&] { return outcome.has_value(); }, std::chrono::steady_clock::now() + time);
    if (!outcome || *outcome) return {};
    return Error{Code::unavailable, outcome->error().message};
  }

 private:
  // The client renews a token that expires. This first login comes before a certificate's user.
  Status log_in() {
    if (!client_.has_password() || client_.has_token()) return {};
    std::optional<Status> done;
    const auto login =
        client_.start_login(deadline(), [&](Status status) { done = std::move(status); });
    loop_.run_until([&] { return done.has_value(); });
    return *done ? Status{} : explained(done->error());
  }

  Result<pb::RangeResponse> range(const std::string& key, const std::string& end) {
    pb::RangeRequest request;
    request.set_key(key);
    request.set_range_end(end);
    return call(rpc::kRange, request);
  }

  template <class Response, class Request>
  Result<Response> call(rpc::Method<Request, Response> method, const Request& request) {
    auto response = client_.call(method, request, {deadline()});
    if (response) return response;
    return explained(response.error());
  }

  [[nodiscard]] client::Deadline deadline() const {
    return std::chrono::steady_clock::now() + settings_.request_timeout;
  }

  [[nodiscard]] Error explained(const Error& error) const {
    if (is_final(error)) {
      return {error.code, error.message + ". Check --discovery-user and --discovery-password"};
    }
    std::string text = error.message;
    if (!client_.channel().has_connection()) {
      for (const auto& each : client_.channel().connection_errors()) {
        text += "; " + each.endpoint + ": " + each.error.message;
      }
    }
    return {Code::unavailable, std::move(text)};
  }

  EventLoop& loop_;
  const config::DiscoveryConfig settings_;
  const std::string size_key_;
  const std::string members_key_;
  client::Client client_;
};

}  // namespace

Result<std::unique_ptr<Service>> make_v3_service(EventLoop& loop,
                                                 const config::DiscoveryConfig& settings) {
  grpc::ChannelOptions options;
  for (const std::string& each : settings.endpoints) options.endpoints.emplace_back(trimmed(each));
  const dial::TlsSettings tls = tls_settings(settings);
  const bool asks_for_tls = tls != dial::TlsSettings{} || !settings.insecure_transport;
  if (grpc::wants_tls(options.endpoints, asks_for_tls)) {
    auto context = dial::make_tls_context(tls);
    if (!context) return context.error();
    options.tls = std::move(*context);
  } else if (asks_for_tls && !settings.password.empty()) {
    const auto remote = std::ranges::find_if_not(options.endpoints, client::is_local);
    if (remote != options.endpoints.end()) return tls_contradiction(*remote);
  }
  options.connect_timeout = settings.dial_timeout;
  if (settings.keepalive_time.count() > 0) {
    options.keepalive_time = std::max(settings.keepalive_time, kKeepaliveTimeMin);
  }
  options.keepalive_timeout = settings.keepalive_timeout;
  return std::unique_ptr<Service>{std::make_unique<V3Service>(loop, settings, options)};
}

}  // namespace quorate::discovery
