#include "server/auth/grant.h"

#include <string>
#include <string_view>

#include "proto/rpc.pb.h"
#include "server/auth/errors.h"

namespace quorate::auth {

Status check_grant(const etcdserverpb::AuthRoleGrantPermissionRequest& request) {
  if (!request.has_perm()) return permission_not_given();
  const std::string& key = request.perm().key();
  const std::string& end = request.perm().range_end();
  const bool has_any_end = end.empty() || end == std::string_view{"\0", 1};
  if (key.empty() || (!has_any_end && end <= key)) return invalid_management();
  return {};
}

}  // namespace quorate::auth
