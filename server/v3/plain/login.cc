#include "server/v3/plain/login.h"

#include <string_view>
#include <utility>

#include "server/auth/errors.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3::plain {
namespace {

using LoggedIn = Callback<void(Result<auth::Identity>)>;

void check_on_this_state(Services& services, const BasicLogin& login, LoggedIn done) {
  const auth::Store& store = services.replica.access().store();
  if (!store.is_enabled()) return done(auth::Identity{});
  auto hash = store.password_hash_of(login.name);
  if (!hash) return done(etcd_error::kWrongPassword());
  services.passwords.check(login.name, *std::move(hash), login.password,
                           [who = auth::Identity{login.name, store.revision()},
                            done = std::move(done)](Result<bool> fits) mutable {
                             if (!fits) return done(fits.error());
                             if (!*fits) return done(etcd_error::kWrongPassword());
                             done(std::move(who));
                           });
}

// The user or the password may be newer than this member's state.
void check_after_read_index(Services& services, BasicLogin login, auth::AuthRevision refused_at,
                            LoggedIn done) {
  services.replica.reads().confirm([&services, login = std::move(login), refused_at,
                                    done = std::move(done)](Status status) mutable {
    if (!status) return done(status.error());
    const auth::Store& store = services.replica.access().store();
    if (store.is_enabled() && store.revision() == refused_at)
      return done(etcd_error::kWrongPassword());
    check_on_this_state(services, login, std::move(done));
  });
}

}  // namespace

std::optional<BasicLogin> basic_login_of(const net::Headers& headers) {
  const std::string_view header = headers.find("authorization");
  if (!http::after_scheme(header, "basic")) return {};
  return http::parse_basic(header).value_or(BasicLogin{});
}

CallContext call_context_of(const net::RequestHead& head) {
  CallContext context;
  const std::string_view header = head.headers->find("authorization");
  if (!http::after_scheme(header, "basic")) {
    // "Bearer" alone is a wrong token. It must not fall back on the certificate.
    const std::string_view token = http::after_scheme(header, "bearer").value_or("");
    context.token = token.empty() ? header : token;
  }
  context.common_name = head.peer->common_name;
  context.remote = head.peer->address;
  context.way = "kv";
  return context;
}

void check_password(Services& services, const BasicLogin& login, LoggedIn done) {
  check_on_this_state(services, login,
                      [&services, login = login, at = services.replica.access().store().revision(),
                       done = std::move(done)](Result<auth::Identity> who) mutable {
                        if (who || who.error() != etcd_error::kWrongPassword()) {
                          return done(std::move(who));
                        }
                        check_after_read_index(services, std::move(login), at, std::move(done));
                      });
}

}  // namespace quorate::v3::plain
