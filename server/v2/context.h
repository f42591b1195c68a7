// What the pages of the v2 API work with.
#pragma once

#include "common/clock.h"
#include "server/auth/password/password_checker.h"
#include "server/http/answer_room.h"
#include "server/http/request_room.h"
#include "server/peer/traffic.h"
#include "server/replica/replica.h"
#include "server/v2/waits.h"

namespace quorate::v2 {

// Home: state thread. Outlives the requests.
struct Context {
  replica::Replica& replica;
  auth::PasswordChecker& passwords;
  http::AnswerRoom& answer_room;
  http::RequestRoom& request_room;
  const Clock& clock;
  const peer::Traffic& traffic;
  bool has_certificate_users = false;  // --client-cert-auth: certificates name users
  Clock::Wall started{};               // when this process began to serve
  Waits waits{};

  [[nodiscard]] keyspace::Keyspace& keyspace() const { return replica.machine().keyspace(); }
};

}  // namespace quorate::v2
