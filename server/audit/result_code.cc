#include "server/audit/result_code.h"

#include <algorithm>
#include <array>

#include "server/auth/errors.h"
#include "server/replica/base/errors.h"

namespace quorate::audit {
namespace {

// Compares only the texts, because the calls of locks and elections give all errors one code.
template <std::size_t size>
bool is_among(const Error& error, const std::array<Error, size>& errors) {
  return std::ranges::find(errors, error.message, &Error::message) != errors.end();
}

bool is_refusal(const Error& error) {
  static const std::array refusals{etcd_error::kPermissionDenied(), etcd_error::kInvalidToken(),
                                   etcd_error::kUserEmpty(),        etcd_error::kWrongPassword(),
                                   auth::no_password_user(),        etcd_error::kOldAuthRevision()};
  return error.code == Code::permission_denied || is_among(error, refusals);
}

bool is_ambiguous(const Error& error) {
  static const std::array ambiguous{etcd_error::kTimedOut(),   etcd_error::kLeaderFailed(),
                                    replica::withdrawn(),      etcd_error::kStopped(),
                                    replica::state_replaced(), replica::transfer_timed_out()};
  if (error.code == Code::cancelled || error.code == Code::deadline_exceeded) return true;
  // A request that was forwarded to the leader has the text of the broken connection.
  const bool is_foreign = !error.message.starts_with(etcd_error::kServerPrefix);
  return (error.code == Code::unavailable && is_foreign) || is_among(error, ambiguous);
}

}  // namespace

std::string_view name_of(ResultCode result) {
  constexpr std::array<std::string_view, 4> kNames{"ok", "refused", "failed", "unknown"};
  return kNames[static_cast<std::size_t>(result)];
}

ResultCode result_code_of(const Error& end, Pending pending) {
  if (end.code == Code::ok) return ResultCode::ok;
  if (is_refusal(end)) return ResultCode::refused;
  return pending == Pending::change_under_way && is_ambiguous(end) ? ResultCode::unknown
                                                                   : ResultCode::failed;
}

}  // namespace quorate::audit
