#include "server/v3/plain/login.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/json/base64.h"
#include "server/auth/errors.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3::plain {
namespace {

// The rest of the header if it begins with this scheme, in any case. `scheme` is in lower case.
std::optional<std::string_view> after_scheme(std::string_view header, std::string_view scheme) {
  const std::string_view word = header.substr(0, header.find(' '));
  if (!std::ranges::equal(word, scheme, [](char a, char b) { return (a | 0x20) == b; })) return {};
  return header.substr(std::min(header.find_first_not_of(' ', word.size()), header.size()));
}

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
  const auto encoded = after_scheme(headers.find("authorization"), "basic");
  if (!encoded) return {};
  std::string text;
  if (json::decode_base64(*encoded, text)) return BasicLogin{};
  const std::size_t colon = text.find(':');
  if (colon == std::string::npos) return BasicLogin{};
  return BasicLogin{text.substr(0, colon), text.substr(colon + 1)};
}

CallContext call_context_of(const net::RequestHead& head) {
  CallContext context;
  const std::string_view header = head.headers->find("authorization");
  if (!after_scheme(header, "basic")) {
    // "Bearer" alone is a wrong token. It must not fall back on the certificate.
    const std::string_view token = after_scheme(header, "bearer").value_or("");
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
