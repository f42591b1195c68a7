#include "server/v2/users.h"

#include <optional>
#include <string>
#include <utility>

#include "common/json/base64.h"
#include "server/auth/errors.h"
#include "server/auth/password/same_password.h"
#include "server/http/text_handler.h"
#include "server/v2/body_call.h"
#include "server/v2/guests.h"
#include "server/v2/key_request.h"
#include "server/v2/login.h"
#include "server/v2/respond.h"
#include "server/v2store/auth/administration.h"

namespace quorate::v2 {
namespace {

using v2store::Access;
using v2store::Administration;
using v2store::FailureCode;
using v2store::Plan;
using v2store::Reply;

// How often a change is attempted while concurrent changes conflict with it.
constexpr int kAttemptsMax = 20;

constexpr std::string_view kNeedsV3Root =
    "Insufficient credentials: v3 authentication is on. Log in as the v3 root user to manage v2 "
    "users";

// The resource that the path names.
enum class Subject : std::uint8_t { enabled, users, user, roles, role };

void describe(const v2store::UserRequest& request, audit::Fields& out) {
  out.flag("sets_password", !request.user.password.empty());
  if (request.user.roles) out.texts("roles", *request.user.roles);
  if (request.grant) out.texts("grant", *request.grant);
  if (request.revoke) out.texts("revoke", *request.revoke);
}

void describe(const v2store::RoleRequest& request, audit::Fields& out) {
  const auto add = [&out](const std::string& prefix, const v2store::Permissions& permissions) {
    if (permissions.read) out.texts(prefix + "read", *permissions.read);
    if (permissions.write) out.texts(prefix + "write", *permissions.write);
  };
  add("", request.role.permissions);
  add("grant_", request.grant);
  add("revoke_", request.revoke);
}

class UsersCall final : public BodyCall {
 public:
  UsersCall(Context& context, const net::RequestHead& head, Subject subject, std::string_view name,
            net::ExchangePtr exchange)
      : BodyCall{context, std::move(exchange), std::size_t{1} << 20},
        method_{head.method},
        subject_{subject},
        name_{name},
        query_{head.query},
        credentials_{head, audit()} {
    AuditedExchange* const line = audit();
    if (line == nullptr) return;
    line->describe(operation());
    if (subject_ == Subject::user) line->set_target_user(name_);
    if (subject_ == Subject::role) line->fields().text("role", name_);
  }

 private:
  using Ptr = boost::intrusive_ptr<UsersCall>;

  [[nodiscard]] std::string_view operation() const {
    const auto by_method = [this](const char* get, const char* put, const char* remove) {
      return method_ == "GET" ? get : (method_ == "PUT" ? put : remove);
    };
    if (subject_ == Subject::users) return "user_list";
    if (subject_ == Subject::roles) return "role_list";
    if (subject_ == Subject::user) return by_method("user_get", "user_put", "user_delete");
    if (subject_ == Subject::role) return by_method("role_get", "role_put", "role_delete");
    return by_method("auth_status", "auth_enable", "auth_disable");
  }

  void serve(Body body) override {
    body_ = std::move(body.bytes);
    if (!needs_read_index()) return check_login();
    context().replica.reads().confirm([self = Ptr{this}](const Status& confirmed) {
      confirmed ? self->check_login() : self->fail();
    });
  }

  [[nodiscard]] bool needs_read_index() const {
    if (method_ != "GET") return may_lag(context());
    Form form;
    form.add(query_);
    return !allows_stale_read(form);
  }

  void check_login() {
    if (subject_ == Subject::enabled && method_ == "GET") {
      return require_login_if_closed(context(), credentials_, &exchange(),
                                     [self = Ptr{this}] { self->carry_out(); });
    }
    const bool has_own_root = Access{context().v2_store()}.is_enabled();
    if (!has_own_root && !context().has_v3_authentication()) return carry_out();
    check_root(context(), credentials_, [self = Ptr{this}, has_own_root](Result<bool> is_root) {
      if (!is_root) return respond_busy(self->context(), self->exchange(), is_root.error());
      if (*is_root) return self->carry_out();
      refuse(self->exchange(), 401, has_own_root ? "Insufficient credentials" : kNeedsV3Root);
    });
  }

  void carry_out() {
    if (method_ == "GET") return respond(show());
    if (method_ == "PUT" && subject_ == Subject::user) return read_user();
    if (method_ == "PUT" && subject_ == Subject::role && !read_role()) return;
    attempt();
  }

  [[nodiscard]] Reply show() const {
    Administration administration{context().v2_store()};
    switch (subject_) {
      case Subject::enabled:
        return administration.show_enabled();
      case Subject::users:
        return administration.list_users();
      case Subject::user:
        return administration.show_user(name_);
      case Subject::roles:
        return administration.list_roles();
      case Subject::role:
        return administration.show_role(name_);
    }
    return {};
  }

  void read_user() {
    auto user = v2store::parse_user(body_);
    if (!user) return respond(v2store::refusal(400, "Invalid JSON in request body."));
    if (user->user.name != name_) {
      return respond(v2store::refusal(400, "User JSON name does not match the name in the URL"));
    }
    user_ = std::move(*user);
    if (AuditedExchange* const line = audit()) describe(user_, line->fields());
    if (user_.user.password.empty()) return attempt();
    const auto known = Access{context().v2_store()}.find_user(name_);
    auth::hash_unless_same(
        context().passwords, "v2/" + name_, known ? known->password : "", user_.user.password,
        [self = Ptr{this}](const Result<std::string>& hash) { self->hashed(hash); });
  }
  void hashed(const Result<std::string>& hash) {
    if (!hash && hash.error() == etcd_error::kTooManyRequests()) {
      return respond_busy(context(), exchange(), hash.error());
    }
    if (!hash || json::decode_base64(*hash, hash_)) return fail();
    attempt();
  }

  bool read_role() {
    auto role = v2store::parse_role(body_);
    if (!role) {
      respond(v2store::refusal(400, "Invalid JSON in request body."));
    } else if (role->role.name != name_) {
      respond(v2store::refusal(400, "Role JSON name does not match the name in the URL"));
    } else {
      role_ = std::move(*role);
      if (AuditedExchange* const line = audit()) describe(role_, line->fields());
      return true;
    }
    return false;
  }

  // ---- Changes: planned from the current records, and planned again after a conflict

  void attempt() {
    if (++attempts_ > kAttemptsMax) return fail();
    plan_ = make_plan();
    next_ = 0;
    go_on();
  }

  [[nodiscard]] Plan make_plan() const {
    Administration administration{context().v2_store()};
    const bool is_put = method_ == "PUT";
    switch (subject_) {
      case Subject::enabled:
        return is_put ? administration.enable() : administration.disable();
      case Subject::user:
        return is_put ? administration.put_user(user_, hash_) : administration.remove_user(name_);
      default:
        return is_put ? administration.put_role(role_) : administration.remove_role(name_);
    }
  }

  void go_on() {
    if (next_ == plan_.commands.size()) return respond(plan_.reply);
    propose(std::move(plan_.commands[next_++]),
            [self = Ptr{this}](const Result<replica::V2Outcome>& result) {
              AuditedExchange* const line = self->audit();
              if (!result && line != nullptr) line->set_error(result.error());
              if (!result) return self->fail();
              const bool is_last = self->next_ == self->plan_.commands.size();
              const auto failure = result->failure();
              if (failure && (is_last || failure != FailureCode::key_exists))
                return self->attempt();
              self->go_on();
            });
  }

  void respond(const Reply& reply) {
    exchange().respond(reply.status, Head{context()}, reply.body);
  }
  void fail() { respond(v2store::refusal(500, "Internal Server Error")); }

  std::string method_;
  Subject subject_;
  std::string name_;
  std::string query_;
  Credentials credentials_;
  std::string body_;
  v2store::UserRequest user_;
  std::string hash_;  // of the new password
  v2store::RoleRequest role_;
  Plan plan_;
  std::size_t next_ = 0;  // index into plan_.commands
  int attempts_ = 0;
};

class RefusedPath final : public BodyCall {
 public:
  RefusedPath(Context& context, net::ExchangePtr exchange)
      : BodyCall{context, std::move(exchange), 0} {}

 private:
  void serve(Body /*body*/) override { refuse(exchange(), 400, "Invalid path"); }
};

// For `top` "/users": "/users/ann" gives "ann"; "/users" and "/users/" give "", meaning all users.
std::optional<std::string_view> name_below(std::string_view top, std::string_view path) {
  if (!path.starts_with(top)) return {};
  path.remove_prefix(top.size());
  if (path.empty()) return path;
  if (path.front() != '/') return {};
  path.remove_prefix(1);
  if (path.ends_with('/')) path.remove_suffix(1);
  return path;
}

}  // namespace

net::ResponderPtr open_users(Context& context, const net::RequestHead& head, std::string_view path,
                             net::ExchangePtr exchange) {
  const bool is_change = head.method == "PUT" || head.method == "DELETE";
  const auto open = [&](Subject all, Subject one, std::string_view name) -> net::ResponderPtr {
    if (name.find('/') != std::string_view::npos) {
      return new RefusedPath{context, std::move(exchange)};
    }
    const bool is_one = one == Subject::enabled || !name.empty();
    if (head.method != "GET" && !(is_one && is_change)) {
      return http::open_wrong_method(std::move(exchange), is_one ? "GET,PUT,DELETE" : "GET");
    }
    return new UsersCall{context, head, is_one ? one : all, name, std::move(exchange)};
  };
  if (path == "/enable") return open(Subject::enabled, Subject::enabled, {});
  if (const auto name = name_below("/users", path)) {
    return open(Subject::users, Subject::user, *name);
  }
  if (const auto name = name_below("/roles", path)) {
    return open(Subject::roles, Subject::role, *name);
  }
  return nullptr;
}

}  // namespace quorate::v2
