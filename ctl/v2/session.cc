#include "ctl/v2/session.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/client/login_rule.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "ctl/contexts/selection.h"
#include "ctl/shell/discovery.h"
#include "ctl/shell/environment.h"
#include "ctl/shell/password_rereader.h"
#include "ctl/shell/paths.h"
#include "ctl/shell/secrets.h"
#include "ctl/shell/text/shown.h"
#include "ctl/v2/members.h"

namespace quorate::ctl::v2 {

// The flags, the context and the variables, in that order.
class Sources {
 public:
  Sources(const Request& request, contexts::Selection selection)
      : flags_{request.global},
        selection_{std::move(selection)},
        environment_{request.out(), request.err(), selection_.variables, {}, {}} {}

  [[nodiscard]] bool has_context() const { return selection_.has_context; }
  [[nodiscard]] std::string variable(const std::string& name) const {
    return environment_.variable(name);
  }
  // The context's value, by the name of v2's flag or, if there is none, of v3's.
  [[nodiscard]] std::string saved(std::string_view flag) const {
    for (const contexts::Setting& setting : contexts::all_settings()) {
      const auto found = selection_.settings.find(setting.name);
      if (found == selection_.settings.end()) continue;
      if (flag == setting.v2_name || flag == setting.name) return found->second;
    }
    return {};
  }
  [[nodiscard]] std::string text(const char* flag) const {
    std::string value = flags_.text(flag);
    if (value.empty()) value = saved(flag);
    if (value.empty()) value = variable(variable_name(flag));
    return takes_path(flag) ? settle_path(value, environment_) : value;
  }
  [[nodiscard]] std::chrono::nanoseconds duration(const char* flag,
                                                  std::chrono::nanoseconds otherwise) const {
    const auto value = parse_go_duration(saved(flag));
    return flags_.duration(flag, value ? *value : otherwise);
  }

 private:
  const Options& flags_;
  contexts::Selection selection_;
  Invocation environment_;
};

namespace {

constexpr std::chrono::seconds kResponseTimeout{2};
constexpr std::chrono::seconds kTotalTimeout{5};
constexpr const char* kDefaultEndpoints = "http://127.0.0.1:2379,http://127.0.0.1:4001";

Outcome<contexts::Selection> select_context(const Request& request) {
  const Options& flags = request.global;
  // An empty flag counts as none, but `-u ''` asks for no login.
  const auto has_flag = [&](const std::string& name) {
    return name == "username" ? flags.is_given(name) : !flags.text(name).empty();
  };
  const auto name = flags.is_given("context") ? std::optional{flags.text("context")} : std::nullopt;
  return contexts::select_context({contexts::Api::v2, name, has_flag}, request.invocation);
}

// A context must reach the same servers as in v3, where TLS settings make `host:port` use TLS.
std::vector<std::string> endpoints_of(const Sources& sources, const dial::TlsSettings& tls) {
  std::string list = sources.text("endpoints");
  if (list.empty()) list = sources.text("endpoint");
  if (list.empty()) list = sources.text("peers");
  if (list.empty()) list = sources.variable(default_variable_name("endpoints"));
  if (list.empty() && sources.has_context()) list = "127.0.0.1:2379";
  const bool wants_tls = tls != dial::TlsSettings{} || list.starts_with("https://") ||
                         sources.saved("insecure-transport") == "false";
  const char* scheme = sources.has_context() && wants_tls ? "https://" : "http://";
  std::vector<std::string> endpoints;
  if (list.empty()) list = kDefaultEndpoints;
  for (const std::string& text : without_passwords(split_commas(list))) {
    std::string endpoint{trimmed(text)};
    while (endpoint.ends_with('/')) endpoint.pop_back();
    // etcdctl refuses an address without a scheme here. We accept it, as it is usual for v3.
    const bool has_scheme =
        endpoint.find("://") != std::string::npos || endpoint.starts_with("unix");
    endpoints.push_back(has_scheme ? endpoint : scheme + endpoint);
  }
  return endpoints;
}

// A file that only a context or a variable names yields to another password.
Outcome<client::Credentials> credentials_of(const Request& request, const Sources& sources) {
  const std::string login = sources.text("username");
  if (login.empty()) return client::Credentials{};
  const bool has_file_flag = request.global.is_given("password-file");
  if (const auto colon = login.find(':'); colon != std::string::npos) {
    if (has_file_flag) return two_passwords();
    return client::Credentials{login.substr(0, colon), login.substr(colon + 1)};
  }
  const bool is_saved = !sources.saved("username").empty();
  if (is_saved && !sources.text("password").empty()) {
    if (has_file_flag) return two_passwords();
    return client::Credentials{login, sources.text("password")};
  }
  if (const std::string file = sources.text("password-file"); !file.empty()) {
    const auto password = read_password_file(file);
    if (!password) return password.error();
    return client::Credentials{login, *password, password_rereader(file, *password)};
  }
  std::ostream& prompts = is_saved ? request.err() : request.out();
  return client::Credentials{
      login, request.invocation.input.ask_secret("Password: ", prompts).value_or("")};
}

ClusterSettings settings_of(const Request& request, const Sources& sources,
                            client::Credentials credentials) {
  ClusterSettings settings;
  settings.credentials = std::move(credentials);
  settings.tls.cert_file = sources.text("cert-file");
  settings.tls.key_file = sources.text("key-file");
  settings.tls.ca_file = sources.text("ca-file");
  settings.tls.skip_verify = sources.saved("insecure-skip-tls-verify") == "true";
  settings.endpoints = endpoints_of(sources, settings.tls);
  settings.response_timeout = sources.duration("timeout", kResponseTimeout);
  settings.shows_calls = request.global.boolean("debug");
  return settings;
}

}  // namespace

const Flags& global_flags() {
  using Kind = FlagSpec::Kind;
  static const Flags flags{
      {"context", Kind::text, contexts::kFlagHelp, {}},
      {"debug",
       Kind::boolean,
       "show each request as a command line for curl, without passwords",
       {}},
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
      {"password-file", Kind::text, "file whose first line is the password of --username", {}},
      {"timeout", Kind::duration, "timeout for a server to begin its response", "2s"},
      {"total-timeout", Kind::duration, "time that a command may take, except watch", "5s"},
      {"version, v", Kind::boolean, "print the version", {}},
  };
  return flags;
}

Session::Session(const Request& request, const Sources& sources, client::Credentials credentials)
    : cluster_{loop_, settings_of(request, sources, std::move(credentials)), request.err()},
      total_timeout_{sources.duration("total-timeout", kTotalTimeout)} {}

Cluster::Instant Session::until() const {
  return std::chrono::steady_clock::now() + total_timeout_;
}

Outcome<std::unique_ptr<Session>> Session::open_as_given(const Request& request) {
  auto selection = select_context(request);
  if (!selection) return selection.error();
  const Sources sources{request, std::move(*selection)};
  auto credentials = credentials_of(request, sources);
  if (!credentials) return plain_failure(kExitError, credentials.error().text);
  std::unique_ptr<Session> session{new Session{request, sources, std::move(*credentials)}};
  if (const Status tls = session->cluster_.prepare_tls(); !tls) {
    return plain_failure(kExitError, tls.error().message);
  }
  if (const auto done = session->discover(request, sources); !done) return done.error();
  return session;
}

// Endpoints found in DNS replace the endpoints that were given.
Outcome<> Session::discover(const Request& request, const Sources& sources) {
  const std::string domain = sources.text("discovery-srv");
  if (domain.empty()) return {};
  // A context has v3's default, which accepts such endpoints.
  const bool is_accepted_by_context = !sources.saved("discovery-srv").empty() &&
                                      !request.global.is_given("insecure-discovery") &&
                                      sources.saved("insecure-discovery") != "false";
  const bool may_be_insecure = request.global.boolean("insecure-discovery") ||
                               !sources.variable("ETCDCTL_INSECURE_DISCOVERY").empty() ||
                               sources.saved("insecure-discovery") == "true" ||
                               is_accepted_by_context;
  auto found =
      discover_endpoints(loop_, domain, sources.text("discovery-srv-name"), total_timeout_);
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
