// The state that the handlers of the v2 API share.
#pragma once

#include <chrono>

#include "common/clock.h"
#include "server/auth/password/password_checker.h"
#include "server/http/response_budget.h"
#include "server/peer/base/traffic.h"
#include "server/replica/replica.h"
#include "server/v2/waits.h"

namespace quorate::audit {
class AuditLog;
}

namespace quorate::v2 {

// Thread: main. Outlives the requests.
struct Context {
  replica::Replica& replica;
  auth::PasswordChecker& passwords;
  http::ResponseBudget& response_budget;
  const Clock& clock;
  const peer::Traffic& traffic;
  bool has_certificate_users = false;  // --client-cert-auth: certificates name users
  bool is_asked_for = false;           // --enable-v2 was given: guests are always served
  Clock::Wall started{};               // when this process began to serve
  std::chrono::nanoseconds response_timeout = std::chrono::hours{1};  // see net::Limits
  audit::AuditLog* audit = nullptr;                                   // null without --audit-log
  Waits waits{};
  bool had_v3_authentication = false;  // at the last warn_of_guests()

  [[nodiscard]] v2store::Store& v2_store() const { return replica.state().v2_store(); }
  [[nodiscard]] bool has_v3_authentication() const { return replica.access().is_on(); }
};

}  // namespace quorate::v2
