// Runs a Lock or Campaign call: executes the steps of a concurrency::Contender, and responds.
#pragma once

#include "server/concurrency/contender.h"
#include "server/replica/base/errors.h"
#include "server/v3/rpc/call.h"

namespace quorate::v3 {

struct Services;

// Gives an error the code Unknown. etcd's lock and election services use an internal client, whose
// errors reach the caller with that code.
[[nodiscard]] inline Error as_client_error(const Error& error) {
  // All waiting calls get this error unchanged.
  const bool is_stopping = error == etcd_error::kStopped();
  return is_stopping ? error : Error{Code::unknown, error.message};
}

using RespondToWinner = void (*)(Services& services, Call& call,
                                 const concurrency::LockCall& lock_call,
                                 const concurrency::Won& won);
void start_lock_call(Services& services, const CallPtr& call, concurrency::LockCall lock_call,
                     RespondToWinner response);

}  // namespace quorate::v3
