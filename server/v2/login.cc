#include "server/v2/login.h"

#include <utility>

#include "server/auth/identify.h"
#include "server/auth/jwt/password_claim.h"
#include "server/http/authorization.h"
#include "server/v2/audited_exchange.h"
#include "server/v2store/auth/access.h"
#include "server/v2store/auth/guests.h"

namespace quorate::v2 {
namespace {

Login wrong_login() {
  return std::optional<Visitor>{};
}

void check_password(Context& context, http::BasicLogin who, LoggedIn done) {
  const auto user = v2store::Access{context.v2_store()}.find_user(who.name);
  if (!user) return done(wrong_login());
  // Users of v3 may have the same names.
  std::string cache_name = "v2/" + who.name;
  std::string password = who.password;
  context.passwords.check(std::move(cache_name), user->password, std::move(password),
                          [&context, who = std::move(who), hash = user->password,
                           done = std::move(done)](Result<bool> fits) mutable {
                            auto now = v2store::Access{context.v2_store()}.find_user(who.name);
                            if (!fits) return done(fits.error());
                            if (!now) return done(wrong_login());
                            // The password was changed meanwhile.
                            if (now->password != hash) {
                              return check_password(context, std::move(who), std::move(done));
                            }
                            if (!*fits) return done(wrong_login());
                            done(std::optional{Visitor{std::move(now)}});
                          });
}

bool is_v3_root(const Context& context, std::string_view name) {
  const auth::User* user = context.replica.access().store().find_user(name);
  return context.has_v3_authentication() && user != nullptr && user->has_role(auth::kRoot);
}

std::optional<Visitor> v3_root(const Context& context, auth::Identity login,
                               std::string_view token = {}) {
  const bool is_revoked = auth::is_login_revoked(context.replica.access().store(), login, token);
  if (is_revoked || !is_v3_root(context, login.username)) return {};
  return Visitor{std::nullopt, true, std::move(login)};
}

void check_v3_password(Context& context, const http::BasicLogin& who, LoggedIn done) {
  const auth::Store& store = context.replica.access().store();
  const auto hash = store.password_hash_of(who.name);
  if (!hash || !is_v3_root(context, who.name)) return done(wrong_login());
  context.passwords.check(who.name, *hash, who.password,
                          [&context, &store, name = who.name, hash = *hash,
                           done = std::move(done)](Result<bool> fits) mutable {
                            if (!fits) return done(fits.error());
                            const auto now = store.password_hash_of(name);
                            const bool is_right = *fits && now && *now == hash;
                            if (!is_right) return done(wrong_login());
                            done(v3_root(context, {name, store.revision()}));
                          });
}

void check_v3_token(const Context& context, std::string_view token, LoggedIn done) {
  const replica::Access& access = context.replica.access();
  const auto who = auth::identify({token, {}, auth::Via::gateway}, access.store(), access.tokens());
  if (!who) return done(wrong_login());
  done(v3_root(context, *who, token));
}

Visitor visitor_by_certificate(Context& context, const std::string& common_name) {
  Visitor visitor;
  if (!context.has_certificate_users || common_name.empty()) return visitor;
  if (v2store::has_authentication(context.v2_store())) {
    visitor.user = v2store::Access{context.v2_store()}.find_user(common_name);
  }
  visitor.is_v3_root = is_v3_root(context, common_name);
  if (visitor.is_v3_root) visitor.v3_login.username = common_name;
  return visitor;
}

bool is_user(Context& context, std::string_view name) {
  return context.replica.access().store().find_user(name) != nullptr ||
         v2store::Access{context.v2_store()}.find_user(name).has_value();
}

// After a wrong password, the line has the user that the client has tried.
LoggedIn telling_audit(Context& context, const Credentials& credentials, LoggedIn done) {
  const auto tried = http::parse_basic(credentials.authorization);
  return [&context, line = boost::intrusive_ptr{credentials.audit}, name = tried ? tried->name : "",
          done = std::move(done)](Login login) mutable {
    if (login && *login) line->set_user((*login)->name());
    if (login && !*login && !name.empty()) {
      is_user(context, name) ? line->set_user(std::move(name)) : line->set_unknown_user();
    }
    done(std::move(login));
  };
}

}  // namespace

bool Visitor::may_administer() const {
  return is_v3_root || v2store::Access::may_administer(user);
}

bool has_authentication(const Context& context) {
  return v2store::has_authentication(context.v2_store());
}

void log_in(Context& context, const Credentials& credentials, LoggedIn done) {
  if (credentials.audit != nullptr) done = telling_audit(context, credentials, std::move(done));
  if (credentials.authorization.empty()) {
    return done(std::optional{visitor_by_certificate(context, credentials.common_name)});
  }
  const auto who = http::parse_basic(credentials.authorization);
  if (!who) return check_v3_token(context, credentials.authorization, std::move(done));
  if (!v2store::has_authentication(context.v2_store())) {
    return check_v3_password(context, *who, std::move(done));
  }
  check_password(
      context, *who, [&context, who = *who, done = std::move(done)](Login v2_login) mutable {
        if (v2_login && *v2_login) return done(std::move(v2_login));
        check_v3_password(context, who, [v2_login, done = std::move(done)](Login v3_login) mutable {
          // The login is wrong only if both versions say so.
          done(v3_login && !*v3_login ? std::move(v2_login) : std::move(v3_login));
        });
      });
}

std::optional<Visitor> look_up_again(Context& context, const Credentials& credentials,
                                     const Visitor& visitor) {
  if (credentials.authorization.empty()) {
    Visitor now = visitor_by_certificate(context, credentials.common_name);
    if (!visitor.is_guest() && !is_user(context, visitor.name())) return {};
    return now;
  }
  if (visitor.is_v3_root) {
    const auth::Store& store = context.replica.access().store();
    if (auth::is_login_revoked(store, visitor.v3_login, credentials.authorization)) return {};
    return is_v3_root(context, visitor.name()) ? visitor : Visitor{};
  }
  if (!visitor.user || !has_authentication(context)) return Visitor{};
  auto now = v2store::Access{context.v2_store()}.find_user(visitor.user->name);
  if (!now || now->password != visitor.user->password) return {};
  return Visitor{std::move(now)};
}

void serve_anybody(Context& context, const Credentials& credentials, Callback<void()> serve) {
  if (credentials.audit == nullptr || !credentials.audit->logs_success()) return serve();
  // The request also succeeds with a wrong password, so log_in() must not name the user it has
  // tried.
  log_in(context, {credentials.authorization, credentials.common_name},
         [line = boost::intrusive_ptr{credentials.audit},
          serve = std::move(serve)](const Login& login) mutable {
           if (login && *login) line->set_user((*login)->name());
           serve();
         });
}

void check_root(Context& context, const Credentials& credentials,
                Callback<void(Result<bool>)> done) {
  log_in(context, credentials, [done = std::move(done)](const Login& login) mutable {
    if (!login) return done(login.error());
    done(*login && (*login)->may_administer());
  });
}

}  // namespace quorate::v2
