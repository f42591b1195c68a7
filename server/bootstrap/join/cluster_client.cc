#include "server/bootstrap/join/cluster_client.h"

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <utility>

#include "common/client/errors.h"
#include "common/client/login_rule.h"
#include "proto/rpc.pb.h"
#include "server/config/password_file.h"

namespace quorate::join {
namespace {

// A connection to an address that no name stands for any more is closed after this time.
constexpr std::chrono::minutes kUnusedMax{5};

client::Credentials login_of(const config::Config& config) {
  const config::JoinConfig& join = config.join;
  if (join.user.empty() && config.auth.has_root_password()) {
    return {"root", config::root_password_of(config.auth)};
  }
  if (const auto colon = join.user.find(':'); colon != std::string::npos) {
    return {join.user.substr(0, colon), join.user.substr(colon + 1)};
  }
  if (join.password_file.empty()) return {join.user, join.password};
  return {join.user, config::read_join_password_file(join.password_file)};
}

dial::TlsSettings tls_settings_of(const config::Config& config) {
  const config::TlsConfig& own = config.client_tls;
  dial::TlsSettings settings;
  settings.ca_file = config.join.cacert.empty() ? own.trusted_ca_file : config.join.cacert;
  settings.cert_file = config.join.cert;
  settings.key_file = config.join.key;
  // With --auto-tls each member signs its own certificate, so none can be verified.
  settings.skip_verify = own.auto_tls && !own.has_certificate() && settings.ca_file.empty();
  return settings;
}

// The member's own files do not count: it may serve clients both with TLS and without.
bool asks_for_tls(const config::Config& config) {
  const std::string& cert = config.join.cert;
  return !config.join.cacert.empty() || (!cert.empty() && cert != config.client_tls.cert_file &&
                                         cert != config.client_tls.client_cert_file);
}

// Checking a password can take longer than a call may.
client::CallOptions call_options(grpc::Metadata metadata = {}) {
  return {.deadline = {}, .metadata = std::move(metadata), .login_grace = std::chrono::seconds{10}};
}

template <class Response>
Result<MemberList> list_in(const Result<Response>& response) {
  if (!response) return response.error();
  MemberList list{
      ClusterId{response->header().cluster_id()}, Term{response->header().raft_term()}, {}};
  for (const etcdserverpb::Member& each : response->members()) {
    list.members.push_back({.id = MemberId{each.id()},
                            .name = each.name(),
                            .peer_urls = {each.peerurls().begin(), each.peerurls().end()},
                            .client_urls = {each.clienturls().begin(), each.clienturls().end()},
                            .is_learner = each.islearner()});
  }
  return list;
}

std::string reason_of(const Error& error) {
  if (error.connect_failure == ConnectFailure::untrusted) {
    return error.message +
           "; check that --join-cacert names the CA of the members' --cert-file, and that the "
           "certificate has a SAN for this host";
  }
  if (!client::serves_no_clients(error.message)) return error.message;
  return "this is not a client port (HTTP status 404); --join takes client URLs, usually with port "
         "2379, not peer URLs";
}

// One error for all addresses. A denied permission keeps its code, because waiting does not help.
Error summary(std::vector<std::string> failures, Code code) {
  if (failures.empty()) return {code, "--join names only this machine; add another member's URL"};
  std::sort(failures.begin(), failures.end());
  std::string message;
  for (const std::string& failure : failures) message += (message.empty() ? "" : "; ") + failure;
  return {code, std::move(message)};
}

}  // namespace

ClusterClient::ClusterClient(const config::Config& config, std::vector<Url> urls,
                             std::chrono::milliseconds timeout)
    : config_{config},
      urls_{std::move(urls)},
      timeout_{timeout},
      login_{login_of(config), url_texts(urls_)},
      tls_{tls_settings_of(config), [](auto& /*context*/) { return Status{}; }} {
  for (const Url& url : urls_) {
    if (!login_.has_password() || !asks_for_tls(config)) break;
    if (url.is_tls() || client::is_local(url.text())) continue;
    throw std::runtime_error{"TLS flags are set, but the connection to " + url.text() +
                             " would have no TLS, so it gets no password. Write https:// in "
                             "--join, or remove --join-cacert, --join-cert and --join-key"};
  }
  if (std::ranges::none_of(urls_, &Url::is_tls)) return;
  if (const auto context = tls_.newest(); !context) {
    throw std::runtime_error{"cannot use TLS for --join: " + context.error().message +
                             ". Check --join-cacert, --join-cert and --join-key"};
  }
}

// ---- Addresses

// This machine is no member yet.
bool ClusterClient::is_own(const std::string& url) const {
  return std::ranges::count(config_.listen.client_urls, url, &Url::text) > 0;
}

void ClusterClient::add_target(Targets& to, const client::Address& address) {
  const Url& url = address.url;
  const std::string& endpoint = address.numeric.text();
  const std::string name = endpoint == url.text() ? endpoint : url.text() + " (" + endpoint + ")";
  if (is_own(endpoint) || std::ranges::count(to.all, name, &Target::name) > 0) return;
  if (!clients_.contains(name)) {
    grpc::ChannelOptions options;
    if (url.is_tls()) {
      auto context = tls_.newest();
      if (!context) return to.failures.push_back(name + ": " + context.error().message);
      options.tls = std::move(*context);
    }
    options.connect_timeout = timeout_;
    options.backoff_max = timeout_ / 3;
    options.keepalive_time = std::chrono::seconds{10};
    options.keepalive_timeout = timeout_;
    clients_[name].client =
        std::make_unique<client::Client>(loop_, address, std::move(options), login_);
  }
  Known& known = clients_.at(name);
  known.used_at = std::chrono::steady_clock::now();
  to.all.push_back({name, known.client.get()});
}

// Looks the names up anew each time: a name may stand for machines that come and go.
ClusterClient::Targets ClusterClient::reach() {
  Targets targets;
  client::Round round{loop_, timeout_};
  for (const Url& url : urls_) {
    round.look_up(url, [&](const Result<std::vector<client::Address>>& found) {
      if (!found) return targets.failures.push_back(found.error().message);
      for (const client::Address& address : *found) add_target(targets, address);
    });
  }
  round.wait();
  return targets;
}

// ---- Calls

Result<MemberList> ClusterClient::list(ClusterId cluster) {
  chosen_ = nullptr;
  // A new client also gets renewed certificate files.
  std::erase_if(clients_, [now = std::chrono::steady_clock::now()](const auto& each) {
    return !each.second.client->channel().has_connection() ||
           each.second.used_at + kUnusedMax < now;
  });
  Targets targets = reach();
  etcdserverpb::MemberListRequest message;
  message.set_linearizable(true);
  std::optional<MemberList> first;
  Code code = Code::unavailable;
  client::Round round{loop_, timeout_};
  for (const Target& target : targets.all) {
    const auto take = [&](const Result<etcdserverpb::MemberListResponse>& response) {
      if (!response) {
        const Error error = target.client->explained(response.error());
        if (error.code == Code::permission_denied) code = Code::permission_denied;
        targets.failures.push_back(target.name + ": " + reason_of(error));
      } else if (cluster != ClusterId{} && response->header().cluster_id() != cluster.value()) {
        targets.failures.push_back(target.name + ": it belongs to another cluster");
      } else if (!first) {
        first = *list_in(response);
        chosen_ = target.client;
      }
    };
    round.call(*target.client, rpc::kMemberList, message, take,
               call_options({{"hasleader", "true"}}));
  }
  round.wait([&] { return first.has_value(); });
  if (first) return std::move(*first);
  return summary(std::move(targets.failures), code);
}

template <class Request, class Response>
Result<Response> ClusterClient::call_chosen(rpc::Method<Request, Response> method,
                                            const Request& request,
                                            std::chrono::milliseconds timeout,
                                            grpc::Metadata metadata) {
  ENSURE(chosen_ != nullptr);
  client::CallOptions options = call_options(std::move(metadata));
  options.deadline = std::chrono::steady_clock::now() + timeout;
  auto response = chosen_->call(method, request, std::move(options));
  if (!response) return chosen_->explained(response.error());
  return response;
}

Result<MemberList> ClusterClient::add_learner() {
  etcdserverpb::MemberAddRequest message;
  for (const Url& url : config_.cluster.advertise_peer_urls) message.add_peerurls(url.text());
  message.set_islearner(true);
  grpc::Metadata mark{{"quorate-auto-promote", "true"}};
  if (config_.cluster.is_read_replica) mark.clear();
  return list_in(call_chosen(rpc::kMemberAdd, message, timeout_, std::move(mark)));
}

Status ClusterClient::remove(MemberId member) {
  etcdserverpb::MemberRemoveRequest message;
  message.set_id(member.value());
  // The member first asks which voters respond.
  const auto response = call_chosen(rpc::kMemberRemove, message, 2 * timeout_);
  if (!response) return response.error();
  return {};
}

// Only the root role may list the users, and that changes nothing.
Status ClusterClient::check_root() {
  const auto response = call_chosen(rpc::kUserList, {}, timeout_);
  if (!response) return response.error();
  return {};
}

}  // namespace quorate::join
