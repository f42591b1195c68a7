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
// authentication is off, each of these checks only reads a flag. A stream or a long wait also has a
// LastingCaller.
#pragma once

#include <cstdint>
#include <functional>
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

// Fails if the user was deleted or got a new password after the caller's login.
[[nodiscard]] Status check_login(const Services& services, const Call& call,
                                 const auth::Identity& login);

// `check` takes the authorizer and the identity.
template <class Check>
[[nodiscard]] Status check_caller(const Services& services, const Call& call, Check check) {
  const replica::Access& access = services.replica.access();
  if (!access.is_on()) return {};
  const auto who = caller_of(services, call);
  if (!who) return who.error();
  if (Status permitted = check(access.authorizer(), *who); !permitted) return permitted;
  return check_login(services, call, *who);
}

// Fails the call and returns false if the caller lacks the permission.
[[nodiscard]] bool permit(const Services& services, Call& call, auth::Action action);

// Like permit(), for a change that only root may make. Calls `go_on` after a read index: a lagging
// member may not know of a new password yet, and applying the entry does not check the login.
void permit_change(Services& services, const CallPtr& call, auth::Action action,
                   Callback<void()> go_on);

// Proposes with the caller's identity, or fails the call if its token is not valid. The proposal
// ends with the call. If the call has ended already, nothing is proposed and `done` is dropped.
// A denied request is not proposed if an etcd might apply it.
void propose(Services& services, const CallPtr& call, replica::Request request,
             std::string_view wire, replica::CommandDone done);
// Like propose(), but with the identity `who`, and without a check of its permissions.
void propose_as(auth::Identity who, Services& services, Call& call, replica::Request request,
                std::string_view wire, replica::CommandDone done);

// False if another member may have issued the token in an entry that is not yet applied here. This
// member knows such a token after the next read index.
[[nodiscard]] bool knows_caller(const Services& services, const Call& call);

// The caller of a stream or a long wait. The call outlives its token's expiry and changes to other
// users, so this remembers the user instead of checking the token again. Thread: main.
class LastingCaller {
 public:
  // `on_change` runs while the call is open, whenever its user may have lost or regained a right,
  // and when a grace period ends. The call must outlive this object.
  LastingCaller(Services& services, Call& call, std::function<void()> on_change);

  // Call when check_caller() has permitted the call.
  void remember();
  // Like check_caller(), for the remembered user.
  template <class Check>
  [[nodiscard]] Status check(Check check_rights) {
    if (!access().is_on()) return {};
    if (Status logged_in = check_user(); !logged_in) return logged_in;
    return check_rights(access().authorizer(), user());
  }
  // Like check(), but a lost permission is an error only after auth::kGracePeriod. Until then, the
  // call is paused, and must deliver nothing.
  template <class Check>
  [[nodiscard]] Status check_or_pause(Check check_rights) {
    return pause_if_refused(check(check_rights));
  }
  [[nodiscard]] bool is_paused() const { return grace_ != Grace::none; }
  // True if this error of check() gets a grace period: the user and its login still exist.
  [[nodiscard]] bool gets_grace(const Error& refusal) const;
  // The user with the current auth revision, even if its login is revoked.
  [[nodiscard]] auth::Identity user() const;

 private:
  enum class Grace : std::uint8_t { none, running, over };

  [[nodiscard]] const replica::Access& access() const { return services_.replica.access(); }
  [[nodiscard]] Status check_user();
  [[nodiscard]] Status pause_if_refused(const Status& permitted);
  void notify();
  [[nodiscard]] bool may_have_other_rights();

  const Services& services_;
  Call& call_;
  auth::Identity login_;           // nobody if the call began while authentication was off
  auth::AuthRevision checked_at_;  // see UserPermissions::merged_at
  std::function<void()> on_change_;
  Grace grace_ = Grace::none;
  net::Timer grace_timer_;
  replica::AccessListeners::Listener listener_;
};

}  // namespace quorate::v3
