// Temporary credentials from an Issuer: the request, the response, and when to renew them. The
// caller carries out the request.
#pragma once

#include <optional>
#include <string>

#include "common/clock.h"
#include "common/function_ref.h"
#include "common/http/message.h"
#include "common/s3/settings.h"

namespace quorate::s3 {

struct Issued {
  Credentials credentials;
  Clock::Wall::duration lifetime{};
};

// "STS at HOST", for messages.
[[nodiscard]] std::string name_of(const Issuer& issuer);
// Reads the file anew, because Kubernetes rotates the token in it.
[[nodiscard]] Result<std::string> read_token(const Issuer& issuer);
[[nodiscard]] http::Request request_to(const Issuer& issuer, const std::string& token);
// The lifetime goes by the issuer's clock if the response has a date. No error holds the token.
// Code::unavailable: another attempt may succeed. Other errors are Code::unauthenticated.
[[nodiscard]] Result<Issued> parse_issued(const Issuer& issuer, const std::string& token,
                                          const http::Response& response, Clock::Wall now);

// Thread: one thread.
class CredentialCache {
 public:
  // `deadline` is set while the old credentials are valid, so that requests do not wait long.
  using Fetch = FunctionRef<Result<Issued>(std::optional<Clock::Steady> deadline)>;

  // Calls `fetch` from five minutes before the expiry on, but not in the first half of the
  // lifetime. If that fails, the old credentials serve until they expire.
  [[nodiscard]] Result<Credentials> get(const Issuer& issuer, Clock::Steady now, Fetch fetch);
  // Call when the store has rejected the credentials. True if the next get() will have newer ones
  // to try; false if these were new.
  bool reject();

 private:
  std::string source_;  // the settings of the issuer
  std::optional<Credentials> credentials_;
  Clock::Steady renew_at_;
  Clock::Steady expires_at_;
  bool is_new_ = false;  // the last get() has fetched
};

}  // namespace quorate::s3
