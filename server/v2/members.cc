#include "server/v2/members.h"

#include <algorithm>
#include <cctype>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/error_cause.h"
#include "common/etcd_error.h"
#include "common/json/reader.h"
#include "common/json/scanner.h"
#include "common/json/writer.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/hex.h"
#include "common/text/url.h"
#include "common/text/url_escape.h"
#include "server/http/text_handler.h"
#include "server/v2/body_call.h"
#include "server/v2/guests.h"
#include "server/v2/login.h"
#include "server/v2/respond.h"
#include "server/v2store/auth/access.h"

namespace quorate::v2 {
namespace {

using membership::Member;
using MembersResult = Result<std::vector<Member>>;

constexpr std::string_view kMemberMethods = "GET,POST,DELETE,PUT";
constexpr std::string_view kInternal = "Internal Server Error";

json::Object member_json(const Member& member) {
  return json::Object{}
      .add("id", to_hex(member.id))
      .add("name", member.name)
      .add("peerURLs", member.peer_urls)
      .add("clientURLs", member.client_urls);
}

Error bad(std::string message) {
  return {Code::invalid_argument, std::move(message)};
}

// Returns the API's text for an error of Url::parse().
Error api_error_for(std::string_view url, const Error& error) {
  const std::string text{url};
  if (error.cause == ErrorCause::url_has_path) return bad("URL must not contain a path: " + text);
  if (error.cause == ErrorCause::url_lacks_port) {
    return bad("URL address does not have the form \"host:port\": " + text);
  }
  if (error.cause != ErrorCause::url_lacks_scheme && error.cause != ErrorCause::url_is_empty)
    return error;
  // A colon must follow something that could be a scheme, unlike the one in "10.0.0.1:2380".
  const std::string head = text.substr(0, text.find_first_of(":/?#"));
  const bool is_scheme =
      std::isalpha(static_cast<unsigned char>(head[0])) != 0 && url_escape(head, "+-.") == head;
  if (is_scheme || text[head.size()] != ':') {
    return bad("URL scheme must be http, https, unix, or unixs: " + text);
  }
  return bad("parse " + go_quoted(url.substr(0, url.find('#'))) +
             (head.empty() ? ": missing protocol scheme"
                           : ": first path segment in URL cannot contain colon"));
}

// {"peerURLs":["http://a:2380"]}; errors are Go's.
Result<std::vector<Url>> parse_peer_urls(std::string_view body) {
  json::Scanner scanner;
  if (scanner.finish(body) != json::Scanner::State::done) {
    return bad(scanner.error().empty() ? "unexpected end of JSON input" : scanner.error());
  }
  const auto wrong_type = [](const json::Value& value, const char* wanted) {
    return bad("json: cannot unmarshal " + std::string{value.type_name()} +
               " into Go struct field .peerURLs of type " + wanted);
  };
  const auto list = json::Value::parse(body.substr(0, scanner.end()))["peerURLs"];
  if (!list.is_array() && !list.is_null_or_missing()) return wrong_type(list, "[]string");
  std::vector<Url> urls;
  for (const json::Value& each : list.elements()) {
    const auto text = each.as<std::string>();
    if (!text) return wrong_type(each, "string");
    auto url = Url::parse(trimmed(*text));
    if (!url) return api_error_for(trimmed(*text), url.error());
    urls.push_back(*std::move(url));
  }
  if (urls.empty()) return bad("no valid URLs given");
  std::ranges::sort(urls);
  return urls;
}

// The content type up to the semicolon. As in etcd, it is lowercased only if there is a semicolon.
std::string short_type(std::string_view content_type) {
  const auto semicolon = content_type.find(';');
  if (semicolon == std::string_view::npos) return std::string{content_type};
  std::string type{trimmed(content_type.substr(0, semicolon))};
  for (char& c : type) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c + 32);
  }
  return type;
}

class MembersCall final : public BodyCall {
 public:
  MembersCall(Context& context, const net::RequestHead& head, std::string_view name,
              net::ExchangePtr exchange)
      : BodyCall{context, std::move(exchange), std::size_t{1} << 20},
        method_{head.method},
        name_{name},
        type_{short_type(head.headers->find("content-type"))},
        credentials_{head, audit()} {
    if (AuditedExchange* const line = audit()) line->describe(operation()).text("member_id", name_);
  }

 private:
  using Ptr = boost::intrusive_ptr<MembersCall>;

  [[nodiscard]] std::string_view operation() const {
    if (method_ == "GET") return "member_list";
    if (method_ == "POST") return "member_add";
    return method_ == "PUT" ? "member_update" : "member_remove";
  }

  void serve(Body body) override {
    body_ = std::move(body.bytes);
    require_login_if_closed(context(), credentials_, &exchange(),
                            [self = Ptr{this}] { self->carry_out(); });
  }

  void carry_out() {
    if (method_ == "GET") return show();
    if (!v2store::Access{context().v2_store()}.is_enabled()) return change();
    if (!may_lag(context())) return check_login();
    context().replica.reads().confirm([self = Ptr{this}](const Status& confirmed) {
      confirmed ? self->check_login() : self->refuse_change(confirmed.error());
    });
  }

  void check_login() {
    check_root(context(), credentials_, [self = Ptr{this}](Result<bool> is_root) {
      if (!is_root) return respond_busy(self->context(), self->exchange(), is_root.error());
      if (!self->exchange().is_open()) return;
      if (*is_root) return self->change();
      v2::refuse(self->exchange(), 401, "Insufficient credentials");
    });
  }

  void show() {
    const auto& members = context().replica.state().members();
    json::Object body;
    if (name_.empty()) {
      body.add("members", json::each(members.list(), member_json));
    } else if (name_ == "leader") {
      const Member* leader = members.find(context().replica.raft_status().leader);
      if (leader == nullptr) return refuse(503, "During election");
      body = member_json(*leader);
    } else {
      return refuse(404, "Not found");
    }
    exchange().respond(200, Head{context()}, body.line());
  }

  void change() {
    const Ptr self{this};  // a refusal may end the call before this function returns
    // As in etcd, the members then change only through v3.
    if (context().replica.access().is_on()) {
      return refuse_change({Code::permission_denied, "v3 authentication is on"});
    }
    if (method_ == "POST") return add();
    if (name_.empty()) {
      const std::string cluster = to_hex(context().replica.config().cluster);
      return exchange().respond(
          405,
          {http::kPlainText, http::kNoSniff, {"allow", "GET,POST"}, {"x-etcd-cluster-id", cluster}},
          "Method Not Allowed\n");
    }
    const auto id = parse_hex(name_);
    if (!id) return refuse(404, "No such member: " + name_);
    method_ == "PUT" ? update(MemberId{*id}) : remove(MemberId{*id});
  }

  void add() {
    const auto urls = peer_urls();
    if (!urls) return;
    context().replica.members().add(
        *urls, membership::MemberKind::voter,
        [self = Ptr{this}, texts = url_texts(*urls)](const MembersResult& members) {
          if (!members) return self->refuse_change(members.error());
          for (const Member& member : *members) {
            if (member.peer_urls != texts) continue;
            if (AuditedExchange* const line = self->audit()) line->fields().member(member.id);
            return self->exchange().respond(201, Head{self->context()}, member_json(member).line());
          }
          self->refuse(500, kInternal);  // removed again already
        });
    own_last_proposal();
  }

  void update(MemberId id) {
    const auto urls = peer_urls();
    if (!urls) return;
    const auto& members = context().replica.state().members();
    if (members.is_removed(id)) return refuse(500, kInternal);
    if (members.find(id) == nullptr) return refuse_unknown(id);
    context().replica.members().update(id, url_texts(*urls), when_changed());
    own_last_proposal();
  }

  void remove(MemberId id) {
    const auto& members = context().replica.state().members();
    if (members.is_removed(id)) return refuse(410, "Member permanently removed: " + to_hex(id));
    if (members.find(id) == nullptr) return refuse_unknown(id);
    context().replica.members().remove(id, when_changed());
    own_last_proposal();
  }

  // Responds with an error and returns nothing if the request is invalid.
  std::optional<std::vector<Url>> peer_urls() {
    if (type_ != "application/json") {
      refuse(415, "Bad Content-Type " + type_ + ", accept application/json");
      return {};
    }
    auto urls = parse_peer_urls(body_);
    AuditedExchange* const line = audit();
    if (urls && line != nullptr) line->fields().urls("peer_urls", url_texts(*urls));
    if (urls) return *std::move(urls);
    refuse(400, urls.error().message);
    return {};
  }

  replica::MembersChanged when_changed() {
    return [self = Ptr{this}](const MembersResult& members) {
      if (!members) return self->refuse_change(members.error());
      self->exchange().respond(204, Head{self->context()}, {});
    };
  }

  void refuse_change(const Error& error) {
    if (AuditedExchange* const line = audit()) line->set_error(error);
    if (error == etcd_error::kPeerUrlsExist()) return refuse(409, "membership: peerURL exists");
    refuse(500, kInternal);
  }
  void refuse_unknown(MemberId id) { refuse(404, "No such member: " + to_hex(id)); }
  void refuse(int status, std::string_view message) {
    v2::refuse(exchange(), status, message, Head{context()});
  }

  std::string method_;
  std::string name_;  // behind the slash: a member's id, "leader" or nothing
  std::string type_;
  Credentials credentials_;
  std::string body_;
};

std::string client_urls_text(const membership::Members& members) {
  std::vector<std::string> urls;
  for (const Member& member : members.list()) {
    urls.insert(urls.end(), member.client_urls.begin(), member.client_urls.end());
  }
  std::ranges::sort(urls);
  std::string text;
  for (const std::string& url : urls) text.append(text.empty() ? "" : ", ").append(url);
  return text;
}

}  // namespace

net::ResponderPtr open_members(Context& context, const net::RequestHead& head,
                               std::string_view path, net::ExchangePtr exchange) {
  if (head.method != "GET" && head.method != "POST" && head.method != "PUT" &&
      head.method != "DELETE") {
    return http::open_wrong_method(std::move(exchange), kMemberMethods);
  }
  if (path.starts_with('/')) path.remove_prefix(1);
  return new MembersCall{context, head, path, std::move(exchange)};
}

net::ResponderPtr open_machines(Context& context, const net::RequestHead& head,
                                net::ExchangePtr exchange) {
  if (head.method != "GET" && head.method != "HEAD") {
    return http::open_wrong_method(std::move(exchange), "GET,HEAD");
  }
  return open_guest_handler(context, head, std::move(exchange), [&context](net::Exchange& client) {
    client.respond(200, {http::kPlainText}, client_urls_text(context.replica.state().members()));
  });
}

}  // namespace quorate::v2
