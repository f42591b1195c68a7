#include "server/v3/plain/problem.h"

#include <array>
#include <string_view>

#include "common/json/gateway_error.h"
#include "common/json/writer.h"
#include "server/auth/errors.h"
#include "server/mvcc/store.h"
#include "server/replica/base/errors.h"

namespace quorate::v3::plain {
namespace {

// An error whose gRPC code gives the wrong status, or whose text does not say what to do.
struct KnownError {
  etcd_error::ServerError error;
  int status;
  std::string_view message;
};

constexpr std::array kKnownErrors{
    KnownError{etcd_error::kUserEmpty, 401,
               "authentication is on; log in with curl -u NAME:PASSWORD, or send a token"},
    KnownError{etcd_error::kWrongPassword, 401, "the user name or the password is wrong"},
    KnownError{etcd_error::kInvalidToken, 401,
               "the token is not valid; get a new one from /v3/auth/authenticate"},
    KnownError{etcd_error::kPermissionDenied, 403,
               "permission denied: no role of this user allows that for these keys"},
    KnownError{etcd_error::kOldAuthRevision, 503,
               "users or roles changed during the request; try again"},
    KnownError{etcd_error::kTooManyRequests, 429,
               "the server has too many requests; try again later"},
    KnownError{etcd_error::kCompacted, 410,
               "that revision has been compacted; start again with the current keys"},
    KnownError{etcd_error::kFutureRevision, 400, "the store has not reached that revision"},
    KnownError{etcd_error::kLeaseNotFound, 503,
               "the TTL expired before the value was stored; try again"},
    KnownError{etcd_error::kKeyNotFound, 404,
               "there is no such key, and so no TTL to keep; store it with a duration in ?ttl"},
    KnownError{etcd_error::kRequestTooLarge, 413,
               "the key and the value are larger than the server's --max-request-bytes"},
    KnownError{etcd_error::kNoSpace, 507,
               "the store has reached its quota; delete keys and compact, or raise "
               "--quota-backend-bytes"},
    KnownError{replica::kNoDiskSpace, 507, "the disk of the server's data directory is full"},
    KnownError{etcd_error::kNoLeader, 503, "this member has no leader; try another member"},
    KnownError{etcd_error::kStopped, 503, "this member is stopping; try another member"},
    KnownError{replica::kProposalDropped, 503, "the cluster has dropped the write; try again"},
    KnownError{etcd_error::kLeaderFailed, 503,
               "the leader failed during the request; read the key to see whether it was written"},
    KnownError{etcd_error::kTimedOut, 503,
               "the request timed out, perhaps because there is no leader; a write may still be "
               "applied, and a read with ?serializable needs no leader"},
};

}  // namespace

Problem problem_of(const Error& error) {
  for (const KnownError& known : kKnownErrors) {
    if (known.error() == error) return {known.status, std::string{known.message}};
  }
  return {http_status_of(error.code), error.message};
}

Problem failed_condition(std::int64_t mod_revision) {
  if (mod_revision == 0) return {412, "the condition does not hold: there is no such key"};
  return {412, "the condition does not hold: the key was last changed at revision " +
                   std::to_string(mod_revision)};
}

std::string json_of(const Problem& problem) {
  return json::Object{}.add("error", problem.message).add("status", problem.status).text();
}

}  // namespace quorate::v3::plain
