#include "ctl/v2/session.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/client/login_rule.h"
#include "common/text/comma_list.h"
#include "ctl/shell/discovery.h"
#include "ctl/shell/paths.h"
#include "ctl/v2/members.h"

namespace quorate::ctl::v2 {
namespace {

constexpr std::chrono::seconds kResponseTimeout{2};
constexpr std::chrono::seconds kTotalTimeout{5};
constexpr const char* kDefaultEndpoints = "http://127.0.0.1:2379,http://127.0.0.1:4001";

// The flag's value, else the variable's.
std::string setting(const Request& request, const char* flag, const char* variable) {
  const std::string given = request.global.text(flag);
  const std::string value = given.empty() ? request.invocation.variable(variable) : given;
  return takes_path(flag) ? settle_path(value, request.invocation) : value;
}

std::vector<std::string> endpoints_of(const Request& request) {
  std::string list = setting(request, "endpoints", "ETCDCTL_ENDPOINTS");
  if (list.empty()) list = setting(request, "endpoint", "ETCDCTL_ENDPOINT");
  if (list.empty()) list = setting(request, "peers", "ETCDCTL_PEERS");
  if (list.empty()) list = request.invocation.variable("QUORATECTL_DEFAULT_ENDPOINTS");
  std::vector<std::string> endpoints;
  for (const std::string& text : split_commas(list.empty() ? kDefaultEndpoints : list)) {
    std::string endpoint{trimmed(text)};
    while (endpoint.ends_with('/')) endpoint.pop_back();
    // etcdctl refuses an address without a scheme here. We accept it, as it is usual for v3.
    const bool has_scheme =
        endpoint.find("://") != std::string::npos || endpoint.starts_with("unix");
    endpoints.push_back(has_scheme ? endpoint : "http://" + endpoint);
  }
  return endpoints;
}

ClusterSettings settings_of(const Request& request) {
  ClusterSettings settings;
  settings.endpoints = endpoints_of(request);
  settings.tls.cert_file = setting(request, "cert-file", "ETCDCTL_CERT_FILE");
  settings.tls.key_file = setting(request, "key-file", "ETCDCTL_KEY_FILE");
  settings.tls.ca_file = setting(request, "ca-file", "ETCDCTL_CA_FILE");
  settings.response_timeout = request.global.duration("timeout", kResponseTimeout);
  settings.shows_calls = request.global.boolean("debug");
  const std::string login = setting(request, "username", "ETCDCTL_USERNAME");
  const auto colon = login.find(':');
  settings.credentials.user = login.substr(0, colon);
  if (colon != std::string::npos) {
    settings.credentials.password = login.substr(colon + 1);
  } else if (!login.empty()) {
    settings.credentials.password =
        request.invocation.input.ask_secret("Password: ", request.out()).value_or("");
  }
  return settings;
}

}  // namespace

const Flags& global_flags() {
  using Kind = FlagSpec::Kind;
  static const Flags flags{
      {"debug", Kind::boolean, "show each request as a command line for curl", {}},
      {"no-sync",
       Kind::boolean,
       "use only the given endpoints; do not fetch the cluster's member list",
       {}},
      {"output, o", Kind::text, "output format: simple, extended or json", "\"simple\""},
      {"discovery-srv, D", Kind::text, "domain whose SRV records name the endpoints", {}},
      {"insecure-discovery", Kind::boolean, "also accept SRV records of endpoints without TLS", {}},
      {"peers, C", Kind::text, "old name of --endpoints", {}},
      {"endpoint", Kind::text, "old name of --endpoints", {}},
      {"endpoints", Kind::text, "URLs of the servers, with commas between them",
       '"' + std::string{kDefaultEndpoints} + '"'},
      {"cert-file", Kind::text, "client certificate file", {}},
      {"key-file", Kind::text, "private key file for --cert-file", {}},
      {"ca-file", Kind::text, "CA file for verifying the servers' certificates", {}},
      {"username, u", Kind::text, "USER:PASSWORD; without a password, ask for it", {}},
      {"timeout", Kind::duration, "timeout for a server to begin its response", "2s"},
      {"total-timeout", Kind::duration, "time that a command may take, except watch", "5s"},
      {"version, v", Kind::boolean, "print the version", {}},
  };
  return flags;
}

Session::Session(const Request& request, ClusterSettings settings)
    : cluster_{loop_, std::move(settings), request.err()},
      total_timeout_{request.global.duration("total-timeout", kTotalTimeout)} {}

Cluster::Instant Session::until() const {
  return std::chrono::steady_clock::now() + total_timeout_;
}

Outcome<std::unique_ptr<Session>> Session::open_as_given(const Request& request) {
  std::unique_ptr<Session> session{new Session{request, settings_of(request)}};
  if (const Status tls = session->cluster_.prepare_tls(); !tls) {
    return plain_failure(kExitError, tls.error().message);
  }
  if (const auto done = session->discover(request); !done) return done.error();
  return session;
}

// Endpoints found in DNS replace the endpoints that were given.
Outcome<> Session::discover(const Request& request) {
  const std::string domain = setting(request, "discovery-srv", "ETCDCTL_DISCOVERY_SRV");
  if (domain.empty()) return {};
  const bool may_be_insecure = request.global.boolean("insecure-discovery") ||
                               !request.invocation.variable("ETCDCTL_INSECURE_DISCOVERY").empty();
  auto found = discover_endpoints(
      loop_, domain, request.invocation.variable("ETCDCTL_DISCOVERY_SRV_NAME"), total_timeout_);
  if (!found) return plain_failure(kExitError, found.error().message);
  std::erase_if(*found, [&](const std::string& endpoint) {
    const bool is_refused = !may_be_insecure && endpoint.starts_with("http://");
    if (is_refused) request.err() << "ignoring discovered insecure endpoint: " << endpoint << '\n';
    return is_refused;
  });
  if (!found->empty()) cluster_.set_endpoints(std::move(*found));
  return {};
}

Outcome<std::unique_ptr<Session>> Session::open(const Request& request) {
  auto session = open_as_given(request);
  if (!session) return session;
  if (!request.global.boolean("no-sync")) {
    if (const auto done = (*session)->synchronise(request); !done) return done.error();
  }
  if (request.global.boolean("debug")) {
    request.err() << fmt::format("Cluster-Endpoints: {}\n",
                                 fmt::join((*session)->cluster_.endpoints(), ", "));
  }
  return session;
}

// A server that responds without a member list may still serve keys, so that is not a failure.
Outcome<> Session::synchronise(const Request& request) {
  const bool is_debugging = request.global.boolean("debug");
  const std::string given = join_commas(cluster_.endpoints());
  if (is_debugging) {
    request.err() << "start to sync cluster using endpoints(" << given << ")\n";
  }
  const auto members = list_members(cluster_, until());
  if (!members && members.error().is_connection) {
    return failure_of(kExitBadConnection, members.error());
  }
  if (members) {
    std::vector<std::string> urls;
    for (const Member& member : *members) {
      urls.insert(urls.end(), member.client_urls.begin(), member.client_urls.end());
    }
    if (urls.empty()) {
      request.err() << "etcd cluster has no published client endpoints.\nTry '--no-sync' if you "
                       "want to access non-published client endpoints("
                    << given << ").\n";
      return marked_failure(kExitServerError, "client: no endpoints available");
    }
    // Even a call without a login may carry a password: that of a new user.
    std::erase_if(urls, [&](const std::string& url) {
      return !client::may_send_login(url, cluster_.endpoints());
    });
    if (!urls.empty()) cluster_.set_endpoints(std::move(urls));
  }
  if (is_debugging) {
    request.err() << "got endpoints(" << join_commas(cluster_.endpoints()) << ") after sync\n";
  }
  return {};
}

Failure failure_of(int status, const CallError& error) {
  Failure failure = marked_failure(status, error.text);
  if (!error.detail.empty()) failure.after += error.detail + '\n';
  return failure;
}

}  // namespace quorate::ctl::v2
