// Identifies the caller and checks permissions. Every RPC checks before it responds or proposes:
//
//   if (!permit(services, *call, auth::Action::snapshot)) return;  // the call has failed then
//
// A check that depends on keys asks the authorizer directly. A read does so when it reads:
//
//   const Status permitted = check_caller(services, *call, [&](const auto& may, const auto& who) {
//     return may.range(who, key, range_end);
//   });
//
// Writes of keys are proposed with the caller's identity and checked when they are applied. While
// authentication is off, each of these checks only reads a flag.
#pragma once

#include <string_view>
#include <utility>

#include "server/auth/authorizer.h"
#include "server/v3/rpc/call.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {

// The caller's identity. It is empty while authentication is off, or if the call has neither token
// nor certificate. An error if the token is not valid.
[[nodiscard]] Result<auth::Identity> caller_of(const Services& services,
                                               const CallContext& context);
[[nodiscard]] inline Result<auth::Identity> caller_of(const Services& services, const Call& call) {
  return caller_of(services, call.context());
}

// `check` takes the authorizer and the identity.
template <class Check>
[[nodiscard]] Status check_caller(const Services& services, const Call& call, Check check) {
  const replica::Access& access = services.replica.access();
  if (!access.is_on()) return {};
  const auto who = caller_of(services, call);
  if (!who) return who.error();
  return check(access.authorizer(), *who);
}

// Fails the call and returns false if the caller lacks the permission.
[[nodiscard]] bool permit(const Services& services, Call& call, auth::Action action);

// Proposes with the caller's identity, or fails the call if its token is not valid. The proposal
// ends with the call. If the call has ended already, nothing is proposed and `done` is dropped.
void propose(Services& services, const CallPtr& call, replica::Request request,
             std::string_view wire, replica::CommandDone done);
// Like propose(), but with the identity `who`.
void propose_as(auth::Identity who, Services& services, Call& call, replica::Request request,
                std::string_view wire, replica::CommandDone done);

// False if another member may have issued the token in an entry that is not yet applied here. This
// member knows such a token after the next read index.
[[nodiscard]] bool knows_caller(const Services& services, const Call& call);

}  // namespace quorate::v3
