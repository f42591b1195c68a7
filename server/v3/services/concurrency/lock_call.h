// Carries out what a contender for a lock or for leadership says, and answers its call.
#pragma once

#include "server/concurrency/contender.h"
#include "server/replica/errors.h"
#include "server/v3/rpc/call.h"

namespace quorate::v3 {

struct Services;

// What the store says to whoever uses locks and elections has the code of an unknown error: in etcd
// they are a client of the server's own.
[[nodiscard]] inline Error as_client_error(const Error& error) {
  const bool is_stopping = error == replica::stopped();  // told alike to all who wait
  return is_stopping ? error : Error{Code::unknown, error.message};
}

using RespondToWinner = void (*)(Services& services, Call& call,
                                 const concurrency::LockCall& lock_call,
                                 const concurrency::Won& won);
void start_lock_call(Services& services, const CallPtr& call, concurrency::LockCall lock_call,
                     RespondToWinner response);

}  // namespace quorate::v3
