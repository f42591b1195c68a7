// Tokens: what a client shows after it has logged in.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/id.h"
#include "common/result.h"
#include "server/auth/identity.h"

namespace quorate::auth {

// An Authenticate entry that is being applied.
struct TokenRequest {
  std::string_view username;
  AuthRevision revision;    // of the store
  std::string_view prefix;  // what make_prefix() gave to the member that proposed
  Index index;              // the number after the prefix; the caller chooses it
};

// Thread: main.
class TokenProvider {
 public:
  virtual ~TokenProvider() = default;

  // Goes into the log with the entry, so that all members make the same token. May be empty.
  [[nodiscard]] virtual std::string make_prefix() = 0;

  // Makes the token for an Authenticate entry. The member with the waiting client always calls
  // this. The other members call it only if is_kept(). Unless is_kept(), sign() completes the
  // token.
  [[nodiscard]] virtual Result<std::string> assign(const TokenRequest& request) = 0;
  // Adds the signature to what assign() has made. May take milliseconds; any thread may call it.
  [[nodiscard]] virtual Result<std::string> sign(std::string token) const { return token; }
  // True if the provider stores its tokens; false if it verifies signatures.
  [[nodiscard]] virtual bool is_kept() const = 0;

  // The identity in the token; nothing if the token is not valid. A token without an auth revision
  // of its own gets `current`.
  [[nodiscard]] virtual std::optional<Identity> check(std::string_view token,
                                                      AuthRevision current) = 0;
  // The index that this member must have applied before a refusal by check() is final: another
  // member may have made the token a moment ago. 0: no need to wait.
  [[nodiscard]] virtual Index known_after(std::string_view token) const = 0;

  virtual void forget_user(std::string_view username) = 0;
  virtual void forget_all() = 0;
};

}  // namespace quorate::auth
