// JWTs. An input is a token as it is. It is also a header, a line feed and claims, which get a
// valid signature, so that the claims are parsed. And it is a stored user or role, or --auth-token.
#include <algorithm>

#include "common/parse_message.h"
#include "server/auth/jwt/base64url.h"
#include "server/auth/jwt/jwt_tokens.h"
#include "server/auth/records.h"
#include "server/auth/tokens/token_options.h"
#include "tests/fuzz/targets.h"
#include "tests/unit/common/fake_clock.h"

namespace quorate::fuzz {
namespace {

auth::JwtTokens tokens_with(std::string_view secret) {
  static const FakeClock clock{Clock::Wall{std::chrono::seconds{1000}}};
  return {clock, auth::SigningKey::load(*auth::find_signing_method("HS256"), secret, "").value(),
          std::chrono::minutes{5}};
}

std::string token_for(const auth::Identity& user, auth::JwtTokens& tokens) {
  return tokens.sign(tokens.assign({user.username, user.revision, {}, {}}).value()).value();
}

void check_auth_records(std::string_view input) {
  if (const auto user = auth::decode_user("a", input)) {
    const std::string stored = encode_user("a", *user);
    ENSURE(encode_user("a", auth::decode_user("a", stored).value()) == stored);
    for (const std::string& role : user->roles) ENSURE(user->has_role(role));
  }
  if (const auto role = auth::decode_role("a", input)) {
    const std::string stored = encode_role("a", *role);
    ENSURE(encode_role("a", auth::decode_role("a", stored).value()) == stored);
  }
}

void check_jwt(std::string_view input) {
  check_auth_records(input);
  (void)auth::parse_token_options(input);
  if (const auto bytes = auth::decode_base64url(input)) {
    ENSURE(auth::encode_base64url(*bytes) == input);
  }
  auto tokens = tokens_with("the server's secret");
  ENSURE(!tokens.check(input, {}));

  const std::size_t end = std::min(input.find('\n'), input.size());
  const std::string text = auth::encode_base64url(input.substr(0, end)) + '.' +
                           auth::encode_base64url(input.substr(end));
  const std::string token = tokens.sign(text).value();
  const auto user = tokens.check(token, {});
  if (!user) return;
  ENSURE(tokens.check(token, {}) == user);  // from the cache
  ENSURE(!tokens.check(text + '.', {}));
  const std::string own = token_for(*user, tokens);
  ENSURE(own.size() > auth::JwtTokens::kTokenBytesMax || tokens.check(own, {}) == user);
}

}  // namespace

Target jwt_target() {
  print_no_parse_errors();
  auto other = tokens_with("another secret");
  const std::string header = "{\"alg\":\"HS256\",\"typ\":\"JWT\"}\n";
  return {
      check_jwt,
      {token_for({"root", auth::AuthRevision{3}}, other),
       auth::encode_user("a", {"hash", {"r", "\xff"}, true}),
       auth::encode_role("a", {{{auth::PermissionType::write, "a", "b"}, {{}, "c", ""}}}),
       "jwt,pub-key=a,priv-key=b,sign-method=RS256,ttl=5m",
       header + R"({"exp":1300,"revision":3,"username":"root"})",
       header + R"({"nbf":-1.5e2,"revision":9007199254740992,"username":"\u00e9\n","a":[null]})",
       "{\"alg\":\"none\",\"crit\":[\"exp\"]}\n{}"}};
}

}  // namespace quorate::fuzz
