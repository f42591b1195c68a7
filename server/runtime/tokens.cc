#include "server/runtime/tokens.h"

#include <algorithm>
#include <stdexcept>

#include "common/fs/whole_file.h"
#include "server/auth/errors.h"
#include "server/auth/password/bcrypt.h"
#include "server/auth/tokens/token_options.h"

namespace quorate {
namespace {

// A century, which is as good as no limit.
constexpr std::uint64_t kTtlSecondsMax = std::uint64_t{3600} * 24 * 365 * 100;

[[noreturn]] void refuse_option(const std::string& why) {
  throw std::runtime_error{"--auth-token: " + why};
}

}  // namespace

Result<std::string> read_key_file(const std::string& path) {
  auto content = read_whole_file(path);
  if (content) return content;
  return Error{Code::invalid_argument,
               "cannot read the key file " + path + ": " + content.error().message};
}

std::unique_ptr<auth::TokenProvider> make_tokens(const config::AuthConfig& config,
                                                 const Clock& clock, auth::SecretSource& secrets,
                                                 const Log& log) {
  const auto options = auth::parse_token_options(config.token);
  if (!options) refuse_option("expected 'simple', or 'jwt' with valid options: " + config.token);
  for (const auto& name : options->unknown) {
    log.warn("unknown option of --auth-token", {{"option", name}});
  }
  const std::chrono::seconds ttl{std::min(config.token_ttl_seconds, kTtlSecondsMax)};
  const auto read_file = [](const std::string& path) -> Result<std::string> {
    auto content = read_key_file(path);
    if (!content) refuse_option(content.error().message);
    return content;
  };
  auto tokens = auth::make_token_provider(*options, ttl, clock, secrets, read_file);
  if (!tokens) refuse_option(tokens.error().message);
  return *std::move(tokens);
}

auth::Store::PasswordHash make_password_hash(const config::AuthConfig& config,
                                             auth::SecretSource& secrets) {
  return [cost = static_cast<unsigned>(config.bcrypt_cost),
          &secrets](std::string_view password) -> Result<std::string> {
    auth::BcryptSalt salt;
    secrets.fill(salt);
    return auth::hash_password(password, cost, salt);
  };
}

}  // namespace quorate
