#include "server/v2/login.h"

#include <utility>

#include "common/json/base64.h"
#include "server/keyspace/auth/access.h"

namespace quorate::v2 {
namespace {

struct NameAndPassword {
  std::string name;
  std::string password;
};

// "Basic cm9vdDpwYXNz": the scheme in any case, then base64 of "root:pass".
std::optional<NameAndPassword> parse_basic(std::string_view authorization) {
  constexpr std::string_view kScheme = "basic ";
  if (authorization.size() < kScheme.size()) return {};
  for (std::size_t n = 0; n < kScheme.size(); ++n) {
    const char c = authorization[n];
    if ((c >= 'A' && c <= 'Z' ? c + 32 : c) != kScheme[n]) return {};
  }
  std::string text;
  if (json::decode_base64(authorization.substr(kScheme.size()), text)) return {};
  const auto colon = text.find(':');
  if (colon == std::string::npos) return {};
  return NameAndPassword{text.substr(0, colon), text.substr(colon + 1)};
}

void check_password(Context& context, NameAndPassword who, LoggedIn done) {
  const auto user = keyspace::Access{context.keyspace()}.find_user(who.name);
  if (!user) return done({});
  // Users of version 3 may have the same names.
  std::string cache_name = "v2/" + who.name;
  std::string password = who.password;
  context.passwords.check(std::move(cache_name), user->password, std::move(password),
                          [&context, who = std::move(who), hash = user->password,
                           done = std::move(done)](Result<bool> fits) mutable {
                            auto now = keyspace::Access{context.keyspace()}.find_user(who.name);
                            if (!fits || !now) return done({});
                            // The password was changed meanwhile.
                            if (now->password != hash) {
                              return check_password(context, std::move(who), std::move(done));
                            }
                            if (!*fits) return done({});
                            done(Visitor{std::move(now)});
                          });
}

}  // namespace

void log_in(Context& context, const Credentials& credentials, LoggedIn done) {
  if (!credentials.authorization.empty()) {
    auto who = parse_basic(credentials.authorization);
    if (!who) return done({});
    return check_password(context, std::move(*who), std::move(done));
  }
  Visitor visitor;
  if (context.has_certificate_users && !credentials.common_name.empty()) {
    visitor.user = keyspace::Access{context.keyspace()}.find_user(credentials.common_name);
  }
  done(std::move(visitor));
}

}  // namespace quorate::v2
