// Identifies the caller from a token or a certificate.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/result.h"
#include "server/auth/identity.h"
#include "server/auth/store.h"
#include "server/auth/token_provider.h"

namespace quorate::auth {

enum class Via : std::uint8_t { grpc, gateway };

struct Credentials {
  std::string_view token;        // with or without "Bearer "; empty: none was sent
  std::string_view common_name;  // of a verified certificate, with --client-cert-auth; else empty
  Via via = Via::grpc;
};

// The identity is empty while authentication is off, or if the credentials name no user. An invalid
// token is an error even if there is also a certificate.
[[nodiscard]] Result<Identity> identify(const Credentials& credentials, const Store& store,
                                        TokenProvider& tokens);

// The token without a leading "Bearer ", as TokenProvider::check() expects it.
[[nodiscard]] std::string_view bare_token(std::string_view text);

}  // namespace quorate::auth
