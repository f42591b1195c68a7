#include "server/v3/rpc/caller.h"

#include "server/auth/errors.h"
#include "server/auth/grace_period.h"
#include "server/auth/identify.h"
#include "server/auth/jwt/password_claim.h"
#include "server/replica/propose/dialect.h"
#include "server/v3/rpc/audit.h"

namespace quorate::v3 {
namespace {

Status check_entry(const Services& services, const Call& call, const replica::Request& request) {
  return check_caller(services, call, [&](const auto& /*may*/, const auth::Identity& who) {
    return services.replica.access().permits(who, request);
  });
}

// A refusal counts only on the current state, because a grant may be under way on this member.
void propose_if_granted(Services& services, const CallPtr& call, replica::Request request,
                        std::string_view wire, replica::CommandDone done) {
  services.replica.reads().confirm([&services, call, request = std::move(request),
                                    wire = std::string{wire},
                                    done = std::move(done)](Status status) mutable {
    if (status) status = check_entry(services, *call, request);
    if (!status) return done(replica::Command{{}, std::move(request), {}}, status.error());
    propose(services, call, std::move(request), wire, std::move(done));
  });
}

}  // namespace

Result<auth::Identity> caller_of(const Services& services, const CallContext& context) {
  const replica::Access& access = services.replica.access();
  if (!access.is_on()) return auth::Identity{};
  if (!context.password_user.is_nobody()) return context.password_user;
  auth::Credentials credentials{context.token, {}, context.via};
  if (services.has_certificate_users) credentials.common_name = context.common_name;
  return auth::identify(credentials, access.store(), access.tokens());
}

// After these errors, clients and the routes under /kv/ log in again.
Status check_login(const Services& services, const Call& call, const auth::Identity& login) {
  const auth::Store& store = services.replica.access().store();
  if (!auth::is_login_revoked(store, login, call.context().token)) return {};
  return call.context().token.empty() ? etcd_error::kOldAuthRevision()
                                      : etcd_error::kInvalidToken();
}

bool permit(const Services& services, Call& call, auth::Action action) {
  const Status permitted =
      check_caller(services, call, [&](const auth::Authorizer& authorizer, const auto& who) {
        return authorizer.may(who, action);
      });
  if (!permitted) call.fail(permitted.error());
  return permitted.has_value();
}

void permit_change(Services& services, const CallPtr& call, auth::Action action,
                   Callback<void()> go_on) {
  if (!services.replica.access().is_on()) return go_on();
  if (!permit(services, *call, action)) return;
  services.replica.reads().confirm(
      [&services, call, action, go_on = std::move(go_on)](Status status) mutable {
        if (!status) return call->fail(status.error());
        if (call->is_open() && permit(services, *call, action)) go_on();
      });
}

void propose(Services& services, const CallPtr& call, replica::Request request,
             std::string_view wire, replica::CommandDone done) {
  auto who = caller_of(services, *call);
  if (!who) return call->fail(who.error());
  // The proposer itself refuses an anonymous caller.
  if (!who->is_nobody() && replica::needs_early_permission(services.replica.state(), request) &&
      !check_entry(services, *call, request)) {
    return propose_if_granted(services, call, std::move(request), wire, std::move(done));
  }
  propose_as(*std::move(who), services, *call, std::move(request), wire, std::move(done));
}

void propose_as(auth::Identity who, Services& services, Call& call, replica::Request request,
                std::string_view wire, replica::CommandDone done) {
  if (!call.is_open()) return;  // the call ended while it waited, e.g. for a password hash
  const CallPtr held{&call};
  services.replica.proposer().propose(std::move(who), std::move(request), wire,
                                      audited(call, std::move(done)));
  call.own_last_proposal(services.replica);
}

bool knows_caller(const Services& services, const Call& call) {
  const replica::Access& access = services.replica.access();
  if (!access.is_on() || call.context().token.empty()) return true;
  const auto token = auth::bare_token(call.context().token);
  if (access.tokens().known_after(token) < services.replica.applied()) return true;
  return access.tokens().check(token, access.store().revision()).has_value();
}

// ---- LastingCaller

LastingCaller::LastingCaller(Services& services, Call& call, std::function<void()> on_change)
    : services_{services},
      call_{call},
      on_change_{std::move(on_change)},
      listener_{services.replica.access_listeners(), [this] {
                  if (may_have_other_rights()) notify();
                }} {}

void LastingCaller::notify() {
  const auto on_change = on_change_;  // a copy, because it may destroy this object
  if (call_.is_open()) on_change();
}

bool LastingCaller::gets_grace(const Error& refusal) const {
  return refusal == etcd_error::kPermissionDenied() &&
         access().store().find_user(login_.username) != nullptr;
}

Status LastingCaller::pause_if_refused(const Status& permitted) {
  if (permitted) {
    grace_ = Grace::none;
    grace_timer_.disarm();
    return {};
  }
  if (grace_ == Grace::over || !call_.is_open() || !gets_grace(permitted.error())) return permitted;
  if (std::exchange(grace_, Grace::running) == Grace::none) {
    call_.timers().arm(grace_timer_, auth::kGracePeriod, [this] {
      grace_ = Grace::over;
      notify();
    });
  }
  return {};
}

void LastingCaller::remember() {
  auto who = caller_of(services_, call_);
  if (!who || who->is_nobody()) return;
  login_ = *std::move(who);
  if (call_.audit != nullptr) call_.audit->set_user(login_.username);
}

auth::Identity LastingCaller::user() const {
  if (login_.is_nobody() || !access().is_on()) return {};
  return {login_.username, access().store().revision()};
}

Status LastingCaller::check_user() {
  if (login_.is_nobody()) remember();
  const CallContext& context = call_.context();
  if (login_.is_nobody())
    return context.token.empty() ? etcd_error::kUserEmpty() : etcd_error::kInvalidToken();
  // A certificate needs no password. A deleted user fails the check of its rights.
  const bool has_password = !context.token.empty() || !context.password_user.is_nobody();
  if (!has_password || access().store().find_user(login_.username) == nullptr) return {};
  return check_login(services_, call_, login_);
}

// Saves checking all watches of a stream after a change to another user.
bool LastingCaller::may_have_other_rights() {
  const auth::UserPermissions* const rights =
      access().is_on() ? access().store().permissions_of(login_.username) : nullptr;
  const auth::AuthRevision now = rights != nullptr ? rights->merged_at : auth::AuthRevision{};
  return std::exchange(checked_at_, now) != now || rights == nullptr;
}

}  // namespace quorate::v3
