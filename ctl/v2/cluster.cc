#include "ctl/v2/cluster.h"

#include <algorithm>
#include <charconv>
#include <ostream>

#include <fmt/format.h>

#include "common/client/login_rule.h"
#include "common/etcd_error.h"
#include "common/http/client.h"
#include "common/text/shell_word.h"
#include "common/text/url.h"
#include "ctl/shell/secrets.h"

namespace quorate::ctl::v2 {
namespace {

constexpr const char* kTimeIsUp = "context deadline exceeded";
constexpr std::chrono::seconds kProbeTime{5};  // between the probes of a wait, and for each of them

// etcd's client takes every status 5xx for a missing leader.
CallError server_error(const std::string& endpoint, const Response& response) {
  const bool is_busy = response.body.find(etcd_error::kTooManyRequests.words) != std::string::npos;
  return {fmt::format("client: etcd member {} has {}", endpoint,
                      is_busy ? "too many requests" : "no leader"),
          {},
          false};
}

// Words the error as Go's net package does: "dial tcp 127.0.0.1:2379: connect: connection refused".
CallError reached_nobody(const Url& server, const Error& error) {
  using enum ConnectFailure;
  const ConnectFailure failure = error.connect_failure;
  const std::string& reason = error.message;
  if (failure == lookup) return {"dial tcp: " + reason, {}, true};
  const bool is_of_connect = failure == refused || failure == no_response || failure == unreachable;
  if (!is_of_connect) return {reason, {}, failure == closed || failure == read};
  const std::string place =
      server.is_unix() ? "unix " + server.socket_path() : "tcp " + server.host();
  return {fmt::format("dial {}: {}", place, reason), {}, true};
}

constexpr const char* kMayBeDone =
    "the request may have been applied, so no other endpoint was tried; check its effect before "
    "you retry";

CallError unsent_unless(bool may_have_left, CallError error) {
  error.is_unsent = !may_have_left;
  return error;
}

// Combines the errors of all endpoints that were tried.
CallError all_failed(const std::vector<CallError>& errors) {
  CallError all{"client: etcd cluster is unavailable or misconfigured", {}, true};
  for (std::size_t i = 0; i < errors.size(); ++i) {
    all.text += fmt::format("; error #{}: {}\n", i, errors[i].text);
    all.detail += fmt::format("error #{}: {}\n", i, errors[i].text);
    all.is_connection = all.is_connection && errors[i].is_connection;
  }
  return all;
}

// Adds the default port: "http://db1" becomes "http://db1:80".
std::string with_port(const std::string& endpoint) {
  const bool is_secure = endpoint.starts_with("https://");
  if (!is_secure && !endpoint.starts_with("http://")) return endpoint;
  const auto last = endpoint.find_last_of("/:]");  // "]" ends an IPv6 address
  return endpoint[last] == ':' ? endpoint : endpoint + (is_secure ? ":443" : ":80");
}

std::string curl_line(const std::string& url, const Call& call) {
  const std::string line = "cURL Command: curl -X " + call.method + ' ' + shell_word(url);
  return call.body ? line + " -d " + shell_quoted(call.masked_body.value_or(*call.body)) : line;
}

std::uint64_t to_index(std::string_view text) {
  std::uint64_t index = 0;
  std::from_chars(text.data(), text.data() + text.size(), index);
  return index;
}

http::Request to_request(const std::string& endpoint, const Call& call,
                         const ClusterSettings& settings) {
  http::Request request;
  request.method = call.method;
  request.target = call.path + (call.query.empty() ? "" : '?' + call.query);
  request.body = call.body.value_or("");
  if (!call.content_type.empty()) request.headers.push_back({"Content-Type", call.content_type});
  const client::Login login{settings.credentials, settings.endpoints};
  if (const auto value = login.basic_authorization(endpoint)) {
    request.headers.push_back({"Authorization", *value});
  }
  return request;
}

// The part of a response that has arrived so far.
struct Arrival {
  Response response;
  bool has_begun = false;
  std::optional<Status> end;

  // This object must outlive the returned callbacks.
  http::CallEvents events() {
    http::CallEvents events;
    events.head = [this](const http::ResponseHead& head) {
      has_begun = true;
      response.status = head.status;
      response.index = to_index(head.find("x-etcd-index"));
    };
    events.body = [this](std::string_view chunk) { response.body += chunk; };
    events.ended = [this] { end = Status{}; };
    events.failed = [this](const Error& error) { end = Status{error}; };
    return events;
  }
};

}  // namespace

void Cluster::set_endpoints(std::vector<std::string> endpoints) {
  settings_.endpoints = std::move(endpoints);
  first_ = 0;
}

CallResult<Response> Cluster::ask(const Call& call, Instant until, Tries tries) {
  std::vector<CallError> errors;
  const std::size_t count = settings_.endpoints.size();
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t at = (first_ + i) % count;
    const std::string& endpoint = settings_.endpoints[at];
    auto response = ask_at(endpoint, call, until);
    if (response && response->status / 100 != 5) {
      first_ = at;
      return response;
    }
    CallError error = response ? server_error(endpoint, *response) : response.error();
    if (error.text == kTimeIsUp) return error;
    const bool may_repeat = error.is_unsent || call.is_idempotent || call.method == "GET";
    const bool is_last = i + 1 == count;
    errors.push_back(std::move(error));
    if (may_repeat && !is_last) continue;
    CallError all = tries == Tries::one ? errors.back() : all_failed(errors);
    all.is_unsent = std::ranges::all_of(errors, &CallError::is_unsent);
    if (!is_last) all.text += (all.text.ends_with('\n') ? "" : "\n") + std::string{kMayBeDone};
    return all;
  }
  return all_failed(errors);
}

Status Cluster::prepare_tls() {
  const auto uses_tls = [](const std::string& endpoint) {
    const auto url = Url::parse(with_port(endpoint));
    return url && url->is_tls();
  };
  if (settings_.tls == dial::TlsSettings{} && std::ranges::none_of(endpoints(), uses_tls))
    return {};
  const auto context = tls_.newest();
  return context ? Status{} : Status{context.error()};
}

bool Cluster::is_lost(const std::string& endpoint) {
  const auto responds = [this](const std::string& each) {
    return ask_at(each, {.path = "/version"}, std::chrono::steady_clock::now() + kProbeTime)
        .has_value();
  };
  const auto is_alternative = [&](const std::string& each) {
    return each != endpoint && responds(each);
  };
  return !responds(endpoint) && std::ranges::any_of(endpoints(), is_alternative);
}

CallResult<Response> Cluster::ask_at(const std::string& endpoint, const Call& call, Instant until) {
  if (settings_.shows_calls) {
    const std::string query = call.query.empty() ? "" : '?' + call.query;
    err_ << curl_line(endpoint + call.path + query, call) << '\n';
  }
  const auto server = Url::parse(with_port(endpoint));
  if (!server) return unsent_unless(false, {server.error().message, {}, false});
  http::Request request = to_request(endpoint, call, settings_);
  const bool has_password = call.masked_body || std::ranges::count(request.headers, "Authorization",
                                                                   &http::Header::name) > 0;
  if (has_password && settings_.tls != dial::TlsSettings{} && !server->is_tls() &&
      !client::is_local(endpoint)) {
    return unsent_unless(false, {tls_contradiction_text(endpoint), {}, false});
  }
  http::ClientOptions options;
  options.tls = [this] { return tls_.newest(); };
  http::Client client{loop_, *server, std::move(options)};
  Arrival arrival;
  const http::Call asked = client.start(std::move(request), arrival.events());
  // A frozen member keeps the connection open, so only a probe can tell it from a quiet key.
  const auto has_ended = [&] { return arrival.end.has_value(); };
  while (call.is_wait && until == Instant::max() && endpoints().size() > 1 &&
         !loop_.run_until(has_ended, std::chrono::steady_clock::now() + kProbeTime)) {
    if (!is_lost(endpoint) || has_ended()) continue;
    if (call.on_index && arrival.response.status == 200) call.on_index(arrival.response.index);
    return CallError{fmt::format("client: endpoint {} does not respond", endpoint), {}, true};
  }
  const bool is_bounded = !call.is_wait && settings_.response_timeout.count() > 0;
  const Instant begin_until =
      is_bounded ? std::min(until, std::chrono::steady_clock::now() + settings_.response_timeout)
                 : until;
  const bool is_in_time =
      loop_.run_until([&] { return arrival.has_begun || arrival.end; }, begin_until);
  if (!is_in_time && begin_until < until) {
    const auto text = fmt::format("client: endpoint {} exceeded header timeout", endpoint);
    return unsent_unless(asked.may_have_left(), {text, {}, false});
  }
  if (!is_in_time || !loop_.run_until(has_ended, until)) {
    return CallError{kTimeIsUp, {}, true};
  }
  if (call.on_index && arrival.response.status == 200) call.on_index(arrival.response.index);
  if (!*arrival.end) {
    return unsent_unless(asked.may_have_left(), reached_nobody(*server, arrival.end->error()));
  }
  return std::move(arrival.response);
}

}  // namespace quorate::ctl::v2
