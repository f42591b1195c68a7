#include "server/auth/grant.h"

#include <string>
#include <string_view>

#include "proto/rpc.pb.h"
#include "server/auth/errors.h"
#include "server/auth/store.h"

namespace quorate::auth {
namespace {

using GrantedType = authpb::Permission::Type;

// A type that authpb does not name allows nothing.
bool allows_more(GrantedType type, GrantedType than) {
  return type != than && than != authpb::Permission::READWRITE &&
         authpb::Permission::Type_IsValid(type);
}

}  // namespace

Status check_grant(const etcdserverpb::AuthRoleGrantPermissionRequest& request) {
  if (!request.has_perm()) return etcd_error::kPermissionNotGiven();
  const std::string& key = request.perm().key();
  const std::string& end = request.perm().range_end();
  const bool has_any_end = end.empty() || end == std::string_view{"\0", 1};
  if (key.empty() || (!has_any_end && end <= key)) return etcd_error::kInvalidAuthManagement();
  return {};
}

GrantState state_of_grant(const Store& store,
                          const etcdserverpb::AuthRoleGrantPermissionRequest& request) {
  etcdserverpb::AuthRoleGetRequest get;
  get.set_role(request.name());
  const auto role = store.respond(get);
  GrantState state = GrantState::missing;
  if (!role) return state;
  const authpb::Permission& granted = request.perm();
  for (const authpb::Permission& each : role->perm()) {
    if (each.key() != granted.key() || each.range_end() != granted.range_end()) continue;
    if (allows_more(each.permtype(), granted.permtype())) return GrantState::exceeded;
    if (each.permtype() == granted.permtype()) state = GrantState::in_effect;
  }
  return state;
}

}  // namespace quorate::auth
