// The errors that etcd's API defines. Clients tell them apart only by their text, so the server and
// the command line share this table. The codes are ours; those of an etcd depend on its version.
#pragma once

#include <string>
#include <string_view>

#include "common/error.h"

namespace quorate::etcd_error {

inline constexpr std::string_view kServerPrefix = "etcdserver: ";

struct ServerError {
  Code code;
  std::string_view whole;
  std::string_view words =
      whole.substr(whole.starts_with(kServerPrefix) ? kServerPrefix.size() : 0);

  [[nodiscard]] std::string text() const { return std::string{whole}; }
  [[nodiscard]] Error operator()() const { return {code, text()}; }
};

// True if the error is exactly this one, as a server has sent it.
[[nodiscard]] inline bool is(const Error& error, ServerError known) {
  return error.message == known.whole;
}

// Also finds the error within a longer text, and behind another prefix, such as "auth: ".
[[nodiscard]] inline bool mentions(std::string_view text, ServerError known) {
  return text.find(known.words) != std::string_view::npos;
}

// True for the text of an error that the API defines. etcd's client shows it without its code.
[[nodiscard]] bool is_defined(std::string_view text);

// ---- Keys and transactions

inline constexpr ServerError kKeyNotProvided{Code::invalid_argument,
                                             "etcdserver: key is not provided"};
inline constexpr ServerError kKeyNotFound{Code::invalid_argument, "etcdserver: key not found"};
inline constexpr ServerError kValueProvided{Code::invalid_argument,
                                            "etcdserver: value is provided"};
inline constexpr ServerError kLeaseProvided{Code::invalid_argument,
                                            "etcdserver: lease is provided"};
inline constexpr ServerError kTooManyOperations{Code::invalid_argument,
                                                "etcdserver: too many operations in txn request"};
inline constexpr ServerError kDuplicateKey{Code::invalid_argument,
                                           "etcdserver: duplicate key given in txn request"};
inline constexpr ServerError kInvalidSortOption{Code::invalid_argument,
                                                "etcdserver: invalid sort option"};
inline constexpr ServerError kCompacted{Code::out_of_range,
                                        "etcdserver: mvcc: required revision has been compacted"};
inline constexpr ServerError kFutureRevision{
    Code::out_of_range, "etcdserver: mvcc: required revision is a future revision"};
inline constexpr ServerError kNoSpace{Code::resource_exhausted,
                                      "etcdserver: mvcc: database space exceeded"};

// ---- Leases

inline constexpr ServerError kLeaseNotFound{Code::not_found,
                                            "etcdserver: requested lease not found"};
inline constexpr ServerError kLeaseExists{Code::failed_precondition,
                                          "etcdserver: lease already exists"};
inline constexpr ServerError kTtlTooLarge{Code::out_of_range, "etcdserver: too large lease TTL"};

// ---- Members

inline constexpr ServerError kMemberExists{Code::failed_precondition,
                                           "etcdserver: member ID already exist"};
inline constexpr ServerError kPeerUrlsExist{Code::failed_precondition,
                                            "etcdserver: Peer URLs already exists"};
inline constexpr ServerError kBadMemberUrls{Code::invalid_argument,
                                            "etcdserver: given member URLs are invalid"};
inline constexpr ServerError kMemberNotFound{Code::not_found, "etcdserver: member not found"};
inline constexpr ServerError kNotLearner{Code::failed_precondition,
                                         "etcdserver: can only promote a learner member"};
inline constexpr ServerError kLearnerNotInSync{
    Code::failed_precondition,
    "etcdserver: can only promote a learner member which is in sync with leader"};
inline constexpr ServerError kTooManyLearners{Code::failed_precondition,
                                              "etcdserver: too many learner members in cluster"};
inline constexpr ServerError kNotForLearner{Code::failed_precondition,
                                            "etcdserver: rpc not supported for learner"};
// etcd declares this error as FAILED_PRECONDITION but sends it as UNKNOWN, which clients expect.
inline constexpr ServerError kNotEnoughStarted{
    Code::unknown, "etcdserver: re-configuration failed due to not enough started members"};

// ---- Users and roles

inline constexpr ServerError kRootUserMissing{Code::failed_precondition,
                                              "etcdserver: root user does not exist"};
inline constexpr ServerError kRootLacksRole{Code::failed_precondition,
                                            "etcdserver: root user does not have root role"};
inline constexpr ServerError kUserExists{Code::failed_precondition,
                                         "etcdserver: user name already exists"};
// Also for a call that names no user.
inline constexpr ServerError kUserEmpty{Code::invalid_argument, "etcdserver: user name is empty"};
inline constexpr ServerError kUserNotFound{Code::failed_precondition,
                                           "etcdserver: user name not found"};
inline constexpr ServerError kRoleExists{Code::failed_precondition,
                                         "etcdserver: role name already exists"};
inline constexpr ServerError kRoleEmpty{Code::invalid_argument, "etcdserver: role name is empty"};
inline constexpr ServerError kRoleNotFound{Code::failed_precondition,
                                           "etcdserver: role name not found"};
inline constexpr ServerError kRoleNotGranted{Code::failed_precondition,
                                             "etcdserver: role is not granted to the user"};
inline constexpr ServerError kPermissionNotGiven{Code::invalid_argument,
                                                 "etcdserver: permission not given"};
inline constexpr ServerError kPermissionNotGranted{
    Code::failed_precondition, "etcdserver: permission is not granted to the role"};
inline constexpr ServerError kPermissionDenied{Code::permission_denied,
                                               "etcdserver: permission denied"};
inline constexpr ServerError kWrongPassword{
    Code::invalid_argument, "etcdserver: authentication failed, invalid user ID or password"};
inline constexpr ServerError kAuthNotEnabled{Code::failed_precondition,
                                             "etcdserver: authentication is not enabled"};
inline constexpr ServerError kOldAuthRevision{Code::invalid_argument,
                                              "etcdserver: revision of auth store is old"};
inline constexpr ServerError kInvalidToken{Code::unauthenticated, "etcdserver: invalid auth token"};
inline constexpr ServerError kInvalidAuthManagement{Code::invalid_argument,
                                                    "etcdserver: invalid auth management"};

// ---- Requests and the state of the cluster

inline constexpr ServerError kRequestTooLarge{Code::invalid_argument,
                                              "etcdserver: request is too large"};
// etcd declares this error as RESOURCE_EXHAUSTED but sends it as UNKNOWN.
inline constexpr ServerError kTooManyRequests{Code::unknown, "etcdserver: too many requests"};
inline constexpr ServerError kTimedOut{Code::unavailable, "etcdserver: request timed out"};
// The request may have been applied.
inline constexpr ServerError kLeaderFailed{
    Code::unavailable, "etcdserver: request timed out, possibly due to previous leader failure"};
// The request was not applied, and never will be.
inline constexpr ServerError kLeaderChanged{Code::unavailable, "etcdserver: leader changed"};
inline constexpr ServerError kNoLeader{Code::unavailable, "etcdserver: no leader"};
inline constexpr ServerError kNotLeader{Code::failed_precondition, "etcdserver: not leader"};
inline constexpr ServerError kBadTransferee{Code::failed_precondition,
                                            "etcdserver: bad leader transferee"};
inline constexpr ServerError kStopped{Code::unavailable, "etcdserver: server stopped"};
inline constexpr ServerError kUnhealthy{Code::unavailable, "etcdserver: unhealthy cluster"};
inline constexpr ServerError kCorruptCluster{Code::data_loss, "etcdserver: corrupt cluster"};

// ---- Downgrades

inline constexpr ServerError kBadVersionFormat{Code::invalid_argument,
                                               "etcdserver: wrong downgrade target version format"};
inline constexpr ServerError kBadDowngradeTarget{Code::invalid_argument,
                                                 "etcdserver: invalid downgrade target version"};
inline constexpr ServerError kNoClusterVersion{
    Code::unavailable, "etcdserver: cluster version not found during downgrade"};
inline constexpr ServerError kDowngradeInProgress{
    Code::failed_precondition, "etcdserver: cluster has a downgrade job in progress"};
inline constexpr ServerError kNoDowngrade{Code::failed_precondition,
                                          "etcdserver: no inflight downgrade job"};

// ---- The texts of Go's libraries, which etcd's clients show and servers pass on

inline constexpr ServerError kDeadlineExceeded{Code::deadline_exceeded,
                                               "context deadline exceeded"};
inline constexpr ServerError kCanceled{Code::cancelled, "context canceled"};
// A status follows.
inline constexpr ServerError kHttpStatus{{}, "unexpected HTTP status code received from server: "};

}  // namespace quorate::etcd_error
