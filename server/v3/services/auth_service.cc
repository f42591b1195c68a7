#include "server/v3/services/auth_service.h"

#include <array>
#include <utility>
#include <variant>

#include "common/json/base64.h"
#include "server/auth/grant.h"
#include "server/auth/password/same_password.h"
#include "server/auth/secret_source.h"
#include "server/replica/propose/dialect.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/rpc/v2_root.h"

namespace quorate::v3 {
namespace {

using auth::Action;
using auth::Authorizer;
using auth::Identity;
using etcdserverpb::AuthUserAddRequest;
using etcdserverpb::AuthUserChangePasswordRequest;
using replica::Applied;
using replica::Command;

template <class Response>
void send(const Services& services, Call& call, Revision revision, Response response) {
  fill_header(services.header_at(revision), *response.mutable_header());
  call.send(Reply{response});
}

// ---- Requests that write

template <class Response, class Request>
void propose_change(Services& services, const CallPtr& call, Request request,
                    std::string_view wire) {
  permit_change(
      services, call, Action::change_auth,
      [&services, call, request = std::move(request), wire = std::string{wire}]() mutable {
        propose(services, call, std::move(request), wire,
                [&services, call](const Command&, Result<Applied> applied) {
                  if (!applied) return call->fail(applied.error());
                  send(services, *call, applied->revision, Response{});
                });
      });
}

// A name becomes a key in etcd's snapshot files. A longer name would make every snapshot fail.
constexpr std::size_t kNameBytesMax = 32'768;

template <class Request>
bool has_short_name(const Request& request) {
  if constexpr (requires { request.name(); }) return request.name().size() <= kNameBytesMax;
  return true;
}

// False when the call has failed.
template <class Request>
bool may_change(Services& services, Call& call, std::string_view message, Request& out) {
  if (!parse_or_fail(message, call, out) || !permit(services, call, Action::change_auth)) {
    return false;
  }
  if (has_short_name(out)) return true;
  call.fail({Code::invalid_argument, "etcdserver: a name has at most 32768 bytes"});
  return false;
}

template <class Request, class Response>
void change(Services& services, const CallPtr& call, std::string_view message) {
  Request request;
  if (!may_change(services, *call, message, request)) return;
  propose_change<Response>(services, call, std::move(request), message);
}

template <class Response, class Request>
void propose_hashed(Services& services, const CallPtr& call, Request request) {
  const std::string wire = request.SerializeAsString();
  propose_change<Response>(services, call, std::move(request), wire);
}

// The log holds the hash of a password, and the password only for etcd 3.4. A hash that a client
// sent is not used.
template <class Response, class Request>
void propose_with_hash(Services& services, const CallPtr& call, Request request, std::string hash) {
  request.set_hashedpassword(std::move(hash));
  if (!replica::needs_plain_passwords(services.replica.state())) request.clear_password();
  propose_hashed<Response>(services, call, std::move(request));
}

template <class Response, class Request>
void hash_and_propose(Services& services, const CallPtr& call, Request request) {
  std::string password = request.password();
  services.passwords.hash(std::move(password), [&services, call, request = std::move(request)](
                                                   Result<std::string> hash) mutable {
    if (!hash) return call->fail(hash.error());
    propose_with_hash<Response>(services, call, std::move(request), *std::move(hash));
  });
}

// The log entry has the same form as the request, so a client can set the field for the hash. If
// that field were just ignored, a new user would get the empty password. Returns false if the call
// has failed.
template <class Request>
bool drop_hash(Call& call, Request& request) {
  const bool has_only_hash = request.password().empty() && !request.hashedpassword().empty();
  request.clear_hashedpassword();
  if (!has_only_hash) return true;
  call.fail({Code::invalid_argument, "etcdserver: hashedPassword is not accepted; send password"});
  return false;
}

void add_user(Services& services, const CallPtr& call, AuthUserAddRequest request) {
  using Response = etcdserverpb::AuthUserAddResponse;
  if (!request.options().no_password()) {
    return hash_and_propose<Response>(services, call, std::move(request));
  }
  request.clear_password();
  propose_hashed<Response>(services, call, std::move(request));
}

std::string unknown_password() {
  std::array<unsigned char, 24> bytes{};
  auth::SystemSecrets{}.fill(bytes);
  std::string password;
  json::append_base64(std::string(bytes.begin(), bytes.end()), password);
  return password;
}

// Any entry would raise the auth revision, which outdates all JWTs. So an unchanged password needs
// none, except in two cases. Without authentication, no JWT is in use. And etcd 3.4 may have stored
// another password (docs/security.md), which the entry repairs. That entry has the old hash, so it
// ends no stream.
void propose_password(Services& services, const CallPtr& call,
                      const AuthUserChangePasswordRequest& request) {
  using Response = etcdserverpb::AuthUserChangePasswordResponse;
  const auth::Store& store = services.replica.access().store();
  const auth::User* user = store.find_user(request.name());
  const std::string stored = user == nullptr ? "" : user->password_hash;
  std::string needless;  // the hash that needs no entry
  if (store.is_enabled() && !replica::needs_plain_passwords(services.replica.state())) {
    json::append_base64(stored, needless);
  }
  auth::hash_unless_same(services.passwords, request.name(), stored, request.password(),
                         [&services, call, request, needless](Result<std::string> hash) {
                           if (!hash) return call->fail(hash.error());
                           const Revision revision = services.replica.store().revision();
                           if (*hash == needless)
                             return send(services, *call, revision, Response{});
                           propose_with_hash<Response>(services, call, request, *std::move(hash));
                         });
}

// The empty password means that nobody can log in as the user any more, as in etcd 3.5 and later.
// etcd 3.4 would let everybody log in, so the entry gets a password that nobody knows.
//
// No entry gives a password to a user with the option no_password. etcd reports success anyway.
void set_password(Services& services, const CallPtr& call, AuthUserChangePasswordRequest request) {
  const auth::User* user = services.replica.access().store().find_user(request.name());
  if (request.password().empty()) {
    request.set_password(unknown_password());
  } else if (user != nullptr && user->has_no_password) {
    return call->fail({Code::failed_precondition,
                       "etcdserver: the user was created without a password, and cannot get one; "
                       "delete the user, and add it again with a password"});
  }
  propose_password(services, call, request);
}

// A lagging member would judge by an earlier state of the user, also without authentication.
void change_password(Services& services, const CallPtr& call,
                     AuthUserChangePasswordRequest request) {
  services.replica.reads().confirm([&services, call, request = std::move(request)](Status status) {
    if (!status) return call->fail(status.error());
    if (!call->is_open() || !permit(services, *call, Action::change_auth)) return;
    set_password(services, call, request);
  });
}

// A client that knows the password of such a user can enable authentication and save a snapshot.
bool may_become_root(const Services& services, const std::string& name) {
  const auth::User* user = services.replica.access().store().find_user(name);
  return name == auth::kRoot || (user != nullptr && user->has_role(auth::kRoot));
}

// ---- Grants of permissions

using etcdserverpb::AuthRoleGrantPermissionRequest;
using etcdserverpb::AuthRoleGrantPermissionResponse;

// A repair fails only if another grant for the same range comes between its two entries.
constexpr int kGrantRepairsMax = 3;

// Responds once the applied grant is in effect. etcd and every release must apply an entry alike,
// so a permission that exceeds the grant is removed by further entries: a revocation of the range,
// and the grant again. Both are proposed at once, and even if the client has gone, so that the role
// is not left without the permission.
void finish_grant(Services& services, const CallPtr& call, const Command& command,
                  const Result<Applied>& applied, int repairs) {
  if (!applied) return call->fail(applied.error());
  const auto& grant = std::get<AuthRoleGrantPermissionRequest>(command.request);
  if (state_of_grant(services.replica.access().store(), grant) != auth::GrantState::exceeded) {
    return send(services, *call, applied->revision, AuthRoleGrantPermissionResponse{});
  }
  if (repairs == kGrantRepairsMax) {
    return call->fail(
        {Code::aborted, "etcdserver: other grants change this permission; try again"});
  }
  etcdserverpb::AuthRoleRevokePermissionRequest revoke;
  revoke.set_role(grant.name());
  revoke.set_key(grant.perm().key());
  revoke.set_range_end(grant.perm().range_end());
  replica::Proposer& proposer = services.replica.proposer();
  // The state after the grant shows whether the revocation has failed.
  proposer.propose_own(command.header.who, std::move(revoke),
                       [](const Command&, const Result<Applied>&) {});
  proposer.propose_own(
      command.header.who, grant,
      [&services, call, repairs](const Command& again, const Result<Applied>& end) {
        finish_grant(services, call, again, end, repairs + 1);
      });
}

// As with a password, an unchanged permission needs no entry, which would outdate all JWTs. Without
// authentication, there was no read index, and this member may lag.
void propose_grant(Services& services, const CallPtr& call, AuthRoleGrantPermissionRequest request,
                   std::string_view wire) {
  const auth::Store& store = services.replica.access().store();
  if (store.is_enabled() && state_of_grant(store, request) == auth::GrantState::in_effect) {
    const Revision revision = services.replica.store().revision();
    return send(services, *call, revision, AuthRoleGrantPermissionResponse{});
  }
  propose(services, call, std::move(request), wire,
          [&services, call](const Command& command, const Result<Applied>& applied) {
            finish_grant(services, call, command, applied, 0);
          });
}

// ---- Requests that read

template <class Request, class Check>
void ask(Services& services, const CallPtr& call, std::string_view message, Check check) {
  Request request;
  if (!parse_or_fail(message, *call, request)) return;
  services.replica.reads().confirm(
      [&services, call, request = std::move(request), check](Status status) {
        if (status) {
          status = check_caller(services, *call, [&](const Authorizer& may, const Identity& who) {
            return check(may, who, request);
          });
        }
        if (!status) return call->fail(status.error());
        auto response = services.replica.access().store().respond(request);
        if constexpr (requires { response.error(); }) {
          if (!response) return call->fail(response.error());
          send(services, *call, services.replica.store().revision(), *std::move(response));
        } else {
          send(services, *call, services.replica.store().revision(), std::move(response));
        }
      });
}

template <class Request>
void ask(Services& services, const CallPtr& call, std::string_view message, Action action) {
  ask<Request>(services, call, message,
               [action](const Authorizer& authorizer, const Identity& who, const Request&) {
                 return authorizer.may(who, action);
               });
}

}  // namespace

void auth_enable(Services& services, const CallPtr& call, std::string_view message) {
  change<etcdserverpb::AuthEnableRequest, etcdserverpb::AuthEnableResponse>(services, call,
                                                                            message);
}

void auth_disable(Services& services, const CallPtr& call, std::string_view message) {
  change<etcdserverpb::AuthDisableRequest, etcdserverpb::AuthDisableResponse>(services, call,
                                                                              message);
}

void auth_status(Services& services, const CallPtr& call, std::string_view message) {
  ask<etcdserverpb::AuthStatusRequest>(services, call, message, Action::show_auth_status);
}

void auth_user_add(Services& services, const CallPtr& call, std::string_view message) {
  AuthUserAddRequest request;
  if (!may_change(services, *call, message, request) || !drop_hash(*call, request)) return;
  if (!may_become_root(services, request.name())) return add_user(services, call, request);
  require_v2_root(
      services, call, [&services, call, request] { add_user(services, call, request); },
      request.password());
}

void auth_user_get(Services& services, const CallPtr& call, std::string_view message) {
  ask<etcdserverpb::AuthUserGetRequest>(
      services, call, message, [](const Authorizer& may, const Identity& who, const auto& request) {
        return may.user_get(who, request.name());
      });
}

void auth_user_list(Services& services, const CallPtr& call, std::string_view message) {
  ask<etcdserverpb::AuthUserListRequest>(services, call, message, Action::change_auth);
}

void auth_user_delete(Services& services, const CallPtr& call, std::string_view message) {
  change<etcdserverpb::AuthUserDeleteRequest, etcdserverpb::AuthUserDeleteResponse>(services, call,
                                                                                    message);
}

void auth_user_change_password(Services& services, const CallPtr& call, std::string_view message) {
  AuthUserChangePasswordRequest request;
  if (!may_change(services, *call, message, request) || !drop_hash(*call, request)) return;
  if (!may_become_root(services, request.name())) return change_password(services, call, request);
  require_v2_root(
      services, call, [&services, call, request] { change_password(services, call, request); },
      request.password());
}

void auth_user_grant_role(Services& services, const CallPtr& call, std::string_view message) {
  using Response = etcdserverpb::AuthUserGrantRoleResponse;
  etcdserverpb::AuthUserGrantRoleRequest request;
  if (!may_change(services, *call, message, request)) return;
  if (request.role() != auth::kRoot || may_become_root(services, request.user())) {
    return propose_change<Response>(services, call, std::move(request), message);
  }
  require_v2_root(services, call, [&services, call, request, wire = std::string{message}] {
    propose_change<Response>(services, call, request, wire);
  });
}

void auth_user_revoke_role(Services& services, const CallPtr& call, std::string_view message) {
  change<etcdserverpb::AuthUserRevokeRoleRequest, etcdserverpb::AuthUserRevokeRoleResponse>(
      services, call, message);
}

void auth_role_add(Services& services, const CallPtr& call, std::string_view message) {
  change<etcdserverpb::AuthRoleAddRequest, etcdserverpb::AuthRoleAddResponse>(services, call,
                                                                              message);
}

void auth_role_get(Services& services, const CallPtr& call, std::string_view message) {
  ask<etcdserverpb::AuthRoleGetRequest>(
      services, call, message, [](const Authorizer& may, const Identity& who, const auto& request) {
        return may.role_get(who, request.role());
      });
}

void auth_role_list(Services& services, const CallPtr& call, std::string_view message) {
  ask<etcdserverpb::AuthRoleListRequest>(services, call, message, Action::change_auth);
}

void auth_role_delete(Services& services, const CallPtr& call, std::string_view message) {
  change<etcdserverpb::AuthRoleDeleteRequest, etcdserverpb::AuthRoleDeleteResponse>(services, call,
                                                                                    message);
}

void auth_role_grant_permission(Services& services, const CallPtr& call, std::string_view message) {
  AuthRoleGrantPermissionRequest request;
  if (!may_change(services, *call, message, request)) return;
  // Applying would refuse it too. But etcd before 3.4.25 and 3.5.8 would grant it, or crash.
  if (const Status valid = auth::check_grant(request); !valid) return call->fail(valid.error());
  permit_change(
      services, call, Action::change_auth,
      [&services, call, request = std::move(request), wire = std::string{message}]() mutable {
        propose_grant(services, call, std::move(request), wire);
      });
}

void auth_role_revoke_permission(Services& services, const CallPtr& call,
                                 std::string_view message) {
  change<etcdserverpb::AuthRoleRevokePermissionRequest,
         etcdserverpb::AuthRoleRevokePermissionResponse>(services, call, message);
}

}  // namespace quorate::v3
