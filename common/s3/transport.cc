#include "common/s3/transport.h"

#include <algorithm>
#include <future>
#include <utility>

#include "common/http/proxy.h"
#include "common/rng.h"
#include "common/s3/responses.h"

namespace quorate::s3 {
namespace {

using std::chrono::steady_clock;

constexpr std::size_t kSendBytes = 256 * 1024;
constexpr std::size_t kResponseBytesMax = 8 << 20;  // unless it is an object
constexpr std::chrono::milliseconds kPollInterval{100};
// Longer than the pause between a busy server's uploads, so that those share a connection.
constexpr std::chrono::seconds kIdleTimeout{8};

Error cancelled() {
  return {Code::cancelled, "stopped"};
}

Unsigned unsigned_of(const Request& request) {
  Unsigned head{request.method, {}, {}, request.query};
  const auto policy = request.body.size() > kSendBytes ? std::launch::async : std::launch::deferred;
  auto md5 = std::async(policy, md5_base64, request.body);
  head.body_sha256 = sha256_hex(request.body);
  std::string digest = md5.get();
  if (request.body.empty()) return head;
  if (!digest.empty()) {
    head.headers["content-md5"] = std::move(digest);
  } else if (request.method == "PUT") {  // at the end of an upload, it would mean the whole object
    head.headers["x-amz-checksum-sha256"] = sha256_base64(request.body);
  }
  return head;
}

bool needs_proxy_credentials(const Result<http::Response>& response) {
  if (response) return response->head.status == 407;
  return response.error().connect_failure == ConnectFailure::proxy_auth;
}

}  // namespace

Transport::Transport(std::string bucket, Options options)
    : bucket_{std::move(bucket)}, options_{std::move(options)} {}

Transport::~Transport() = default;

bool Transport::wait_until(const std::function<bool()>& done) {
  do {
    if (options_.is_cancelled && options_.is_cancelled()) return false;
  } while (!loop_.run_until(done, steady_clock::now() + kPollInterval));
  return true;
}

Result<http::Response> Transport::send(Request request,
                                       const std::function<void(Request&)>& before_retry) {
  const Unsigned head = unsigned_of(request);
  for (int count = 1;; ++count) {
    Status taken;
    auto response = attempt(request, head, taken);
    if (!taken) return taken.error();
    if (response || response.error().code != Code::unavailable || count >= options_.attempt_count) {
      return response;
    }
    const std::uint64_t longest_ms = std::uint64_t{200} << std::min(count, 6);
    const auto end = steady_clock::now() + std::chrono::milliseconds{random_seed() % longest_ms};
    if (!wait_until([&] { return steady_clock::now() >= end; })) return cancelled();
    if (before_retry) before_retry(request);
  }
}

Result<http::Response> Transport::attempt(const Request& request, Unsigned head, Status& taken) {
  auto settings = read_settings(options_.variables);
  if (!settings) return Error{Code::failed_precondition, settings.error().message};
  const auto address = address_of(*settings, bucket_);
  if (!address) return address.error();
  const std::optional<Issuer>& issuer = settings->issuer;
  Credentials& keys = settings->credentials;
  if (issuer) {
    const auto issued =
        temporary_.get(*issuer, steady_clock::now(), [&](std::optional<Clock::Steady> deadline) {
          return fetch_credentials(*issuer, settings->ca_file, deadline);
        });
    if (!issued) return issued.error();
    keys = *issued;
  }
  Unsigned whole = head;
  whole.host = address->host;
  whole.path = request.key.empty() && !address->path.empty() ? address->path
                                                             : address->path + '/' + request.key;
  whole.headers.insert(request.headers.begin(), request.headers.end());
  const bool has_encryption = request.creates_object && !settings->encryption.empty();
  if (has_encryption) whole.headers.merge(settings->encryption);
  auto response = ask({"the object storage at " + address->host,
                       {address->server, address->host, {}, {}, {}},
                       settings->ca_file,
                       (settings->endpoint ? "" : "AWS_REGION and ") + settings->endpoint_variable},
                      sign(std::move(whole), *settings, SystemClock{}.wall()), request, taken);
  if (!response) return response;
  const Clock::Wall now = SystemClock{}.wall();
  if (!request.take && request.method == "GET") skew_ = skew_of(response->head, now);
  auto refusal = refusal_of(*response,
                            {.bucket = bucket_,
                             .key = request.key,
                             .secrets = {keys.id, keys.secret, keys.token},
                             .has_temporary_credentials = issuer.has_value(),
                             .has_session_token = !keys.token.empty(),
                             .has_encryption = has_encryption,
                             .region = settings->region,
                             .endpoint_variable = settings->endpoint_variable},
                            now);
  if (!refusal && request.check) {
    if (const Status checked = request.check(*response); !checked) refusal = checked.error();
  }
  if (!refusal) return response;
  client_->drop_connections();  // the endpoint's name may lead to another machine by now
  // Credentials may be revoked, or expire while the machine is suspended.
  if (issuer && refusal->code == Code::unauthenticated && temporary_.reject()) {
    return attempt(request, std::move(head), taken);
  }
  return *std::move(refusal);
}

Result<Issued> Transport::fetch_credentials(const Issuer& issuer, const std::string& ca_file,
                                            std::optional<Clock::Steady> deadline) {
  const auto token = read_token(issuer);
  if (!token) return token.error();
  const http::Request request = request_to(issuer, *token);
  Status taken;
  const auto response =
      ask({name_of(issuer), issuer.address, ca_file, {}, issuer.is_sts()}, request,
          {.method = request.method, .body = request.body, .deadline = deadline}, taken);
  if (!response) return response.error();
  return parse_issued(issuer, *token, *response, SystemClock{}.wall());
}

Result<http::Response> Transport::ask(const Target& target, http::Request head,
                                      const Request& request, Status& taken) {
  std::optional<http::WebAddress> proxy;
  if (target.may_use_proxy) {
    const auto chosen = http::proxy_for(
        target.address.origin, [this](const char* name) { return options_.variables(name); });
    if (!chosen) return Error{Code::failed_precondition, chosen.error().message};
    proxy = *chosen;
  }
  auto origin = http::route(target.address, proxy, head);
  if (!origin) return origin.error();
  const std::string way = proxy ? " through the proxy at " + proxy->host : "";
  if (std::string place = target.address.origin.text() + ' ' + target.ca_file + way;
      place != connected_to_) {
    connected_to_ = std::move(place);
    dial::TlsSettings tls;
    tls.ca_file = target.ca_file;
    const auto context = std::make_shared<dial::RenewableTlsContext>(
        tls, [](boost::asio::ssl::context&) { return Status{}; });
    client_.emplace(loop_, *std::move(origin),
                    http::ClientOptions{.tls = [context] { return context->newest(); },
                                        .idle_timeout = kIdleTimeout});
  }
  auto response = exchange(std::move(head), request, taken);
  if (proxy && needs_proxy_credentials(response)) {
    return Error{Code::failed_precondition,
                 target.name + " is unreachable" + way +
                     ": status 407. The proxy needs valid credentials: set " +
                     (target.address.origin.is_tls() ? "HTTPS_PROXY" : "HTTP_PROXY") +
                     " to http://USER:PASSWORD@HOST:PORT"};
  }
  if (response) {
    // Without a tunnel, a proxy's own refusal looks like a response of the server.
    const int status = response->head.status;
    const bool is_of_proxy = proxy && !target.address.origin.is_tls() && status >= 400 &&
                             response->body.find("<Error") == std::string::npos;
    if (!is_of_proxy) return response;
    return Error{status >= 500 ? Code::unavailable : Code::failed_precondition,
                 target.name + " is unreachable" + way + ": status " + std::to_string(status)};
  }
  if (response.error().code == Code::cancelled) return response;
  if (response.error().connect_failure == ConnectFailure::without_tls) {
    return Error{Code::failed_precondition,
                 target.name +
                     " does not speak TLS: for plain HTTP, begin its endpoint with http://" +
                     (target.setting.empty() ? "" : "; check " + target.setting)};
  }
  const ConnectFailure failure = response.error().connect_failure;
  const bool is_absent = failure == ConnectFailure::lookup || failure == ConnectFailure::refused;
  const std::string setting = failure == ConnectFailure::untrusted ? "AWS_CA_BUNDLE"
                              : is_absent && !proxy                ? target.setting
                                                                   : "";
  return Error{Code::unavailable, target.name + " is unreachable" + way + ": " +
                                      response.error().message +
                                      (setting.empty() ? "" : "; check " + setting)};
}

Result<http::Response> Transport::exchange(http::Request head, const Request& request,
                                           Status& taken) {
  std::string_view rest = request.body;
  const auto next_chunk = [&] {
    std::string chunk{rest.substr(0, kSendBytes)};
    rest.remove_prefix(chunk.size());
    return chunk;
  };
  head.body_bytes = rest.size();
  head.body = next_chunk();
  head.is_idempotent = request.method != "POST";

  http::Response response;
  std::optional<Status> end;
  auto moved_at = steady_clock::now();
  std::optional<http::Call> call;
  const auto on_body = [&](std::string_view chunk) {
    if (end) return;
    if (request.take && response.head.status / 100 == 2) {
      taken = request.take(response.head, chunk);
      if (!taken) end = taken;
    } else if ((response.body += chunk).size() > kResponseBytesMax) {
      end = Error{Code::unavailable, "the response is too large"};
    }
    moved_at = steady_clock::now();
  };
  const auto on_written = [&] { call->write(next_chunk()); };
  const auto finish = [&](const Status& status) { end = end.value_or(status); };
  ENSURE(client_.has_value());
  call = client_->start(std::move(head),
                        {.head = [&](const http::ResponseHead& got) { response.head = got; },
                         .body = on_body,
                         .ended = [&] { finish({}); },
                         .failed = [&](const Error& error) { finish(error); },
                         .written = on_written});
  std::uint64_t delivered = 0;
  const auto is_late = [&] {
    const auto now = steady_clock::now();
    const std::uint64_t before = std::exchange(delivered, call->delivered_bytes());
    if (delivered != before) moved_at = now;
    return now - moved_at > options_.silence_max || (request.deadline && now > *request.deadline);
  };
  if (!wait_until([&] { return end || is_late(); })) return cancelled();
  if (!end) return Error{Code::unavailable, "no response in time"};
  if (!*end) return end->error();
  return response;
}

}  // namespace quorate::s3
