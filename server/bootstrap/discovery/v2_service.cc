// The discovery protocol of etcd up to 3.6: a directory of a v2 store, named by a URL.
#include <algorithm>

#include "common/client/login_rule.h"
#include "common/json/reader.h"
#include "server/bootstrap/discovery/service.h"
#include "server/bootstrap/discovery/web_client.h"

namespace quorate::discovery {
namespace {

// The error codes of the v2 API.
constexpr std::uint64_t kKeyNotFound = 100;
constexpr std::uint64_t kKeyExists = 105;
constexpr std::uint64_t kEventIndexCleared = 401;

struct Reply {
  json::Value body;
  std::uint64_t index = 0;  // of the store
  bool is_expected_error = false;
};

// `expected` is the one error code of the v2 API that the caller handles.
Result<Reply> reply_of(const http::Response& response, std::uint64_t expected) {
  Reply reply;
  reply.body = json::Value::parse(response.body);
  if (const auto index = parse_size(response.head.find("x-etcd-index"))) reply.index = *index;
  reply.is_expected_error = reply.body["errorCode"].get<std::uint64_t>() == expected;
  const int status = response.head.status;
  if (reply.is_expected_error) return reply;
  if (status / 100 == 2 && reply.body["node"].is_object()) return reply;
  std::string text = "status " + std::to_string(status);
  if (const std::string said = reply.body["message"].text(); !said.empty()) text += ", " + said;
  if (status >= 500 || status == 408 || status == 429) return Error{Code::unavailable, text};
  const char* const advice =
      status == 401   ? "--discovery-user and --discovery-password"
      : status == 407 ? "--discovery-proxy"
                      : "--discovery. On an etcd or Quorate server, its path begins with /v2/keys/";
  return Error{Code::invalid_argument,
               "discovery: bad discovery endpoint (" + text + "). Check " + advice};
}

class V2Service final : public Service {
 public:
  V2Service(WebClient client, http::WebAddress directory, std::chrono::nanoseconds timeout)
      : client_{std::move(client)}, directory_{std::move(directory)}, timeout_{timeout} {}

  Result<Registry> read() override {
    const http::WebAddress size_key = at("/_config/size", "quorum=true");
    const auto size_found = ask("GET", size_key, "", kKeyNotFound);
    if (!size_found) return size_found.error();
    if (size_found->is_expected_error) return size_not_found(size_key.path);
    const auto size = parse_size(size_found->body["node"]["value"].text());
    if (!size) return size.error();
    const auto found = ask("GET", at("", "quorum=true"), "", kKeyNotFound);
    if (!found) return found.error();
    if (found->is_expected_error) return size_not_found(size_key.path);
    Registry registry{*size, {}, found->index};
    for (const json::Value& node : found->body["node"]["nodes"].elements()) {
      const std::string key = node["key"].text();
      std::string id = key.substr(key.rfind('/') + 1);
      if (id == "_config") continue;
      registry.members.push_back(
          {std::move(id), node["value"].text(), node["createdIndex"].get<std::uint64_t>()});
      registry.revision = std::max(registry.revision, node["modifiedIndex"].get<std::uint64_t>());
    }
    return registry;
  }

  Status enroll(const Registration& self) override {
    const auto created = ask("PUT", at('/' + self.id, "prevExist=false"),
                             "value=" + http::form_escaped(self.value), kKeyExists);
    return created ? Status{} : created.error();
  }

  Status await_change(std::uint64_t revision, std::chrono::nanoseconds time) override {
    const std::string query = "wait=true&recursive=true&waitIndex=" + std::to_string(revision + 1);
    const auto response = client_.ask("GET", at("", query), "", time);
    if (!response) {
      return response.error().code == Code::deadline_exceeded ? Status{} : response.error();
    }
    // A service may end a long wait with an empty response. The next read finds any real fault.
    const auto reply = reply_of(*response, kEventIndexCleared);
    if (!reply) return Error{Code::unavailable, "the watch ended without an event"};
    if (reply->is_expected_error) return Error{Code::unavailable, "the watch started too late"};
    return {};
  }

 private:
  [[nodiscard]] http::WebAddress at(const std::string& key, const std::string& query) const {
    http::WebAddress address = directory_;
    address.path += key;
    address.query += (address.query.empty() ? "" : "&") + query;
    return address;
  }

  Result<Reply> ask(const std::string& method, const http::WebAddress& address,
                    const std::string& form, std::uint64_t expected) {
    const auto response = client_.ask(method, address, form, timeout_);
    if (response) return reply_of(*response, expected);
    const Error& error = response.error();
    return Error{error.code == Code::deadline_exceeded ? Code::unavailable : error.code,
                 directory_.host + ": " + error.message};
  }

  WebClient client_;
  const http::WebAddress directory_;
  const std::chrono::nanoseconds timeout_;
};

Error bad_flag(const std::string& what, const Error& why) {
  return {Code::invalid_argument, what + ": " + why.message};
}

}  // namespace

Result<std::unique_ptr<Service>> make_v2_service(EventLoop& loop,
                                                 const config::DiscoveryConfig& settings) {
  auto directory = http::parse_web_address(settings.url);
  if (!directory) return bad_flag("invalid URL in --discovery", directory.error());
  while (directory->path.ends_with('/')) directory->path.pop_back();
  if (!settings.user.empty()) directory->login = settings.user + ':' + settings.password;
  // With a proxy, the TLS flags may be meant for it.
  const bool asks_for_tls = tls_settings(settings) != dial::TlsSettings{} && settings.proxy.empty();
  const Url& origin = directory->origin;
  if (asks_for_tls && !directory->login.empty() && !origin.is_tls() &&
      !client::is_local(origin.text())) {
    return tls_contradiction(origin.text());
  }
  std::optional<http::WebAddress> proxy;
  if (!settings.proxy.empty()) {
    const bool has_scheme = settings.proxy.find("://") != std::string::npos;
    auto parsed = http::parse_web_address((has_scheme ? "" : "http://") + settings.proxy);
    if (!parsed) return bad_flag("invalid proxy address in --discovery-proxy", parsed.error());
    proxy = std::move(*parsed);
  }
  return std::unique_ptr<Service>{
      std::make_unique<V2Service>(WebClient{loop, tls_settings(settings), std::move(proxy)},
                                  std::move(*directory), settings.request_timeout)};
}

}  // namespace quorate::discovery
