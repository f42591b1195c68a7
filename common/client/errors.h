// The errors of a server that clients act on. etcd's API tells them apart only by their text, and
// their codes depend on the server's version, so this file is the one place that knows the texts.
#pragma once

#include <string>
#include <string_view>

#include "common/error.h"

namespace quorate::client {

struct ServerError {
  static constexpr std::string_view kPrefix = "etcdserver: ";
  std::string_view words;  // without the prefix

  [[nodiscard]] std::string text() const { return std::string{kPrefix}.append(words); }
};

inline constexpr ServerError kAuthFailed{"authentication failed"};  // a reason follows
inline constexpr ServerError kAuthNotEnabled{"authentication is not enabled"};
inline constexpr ServerError kCompacted{"mvcc: required revision has been compacted"};
inline constexpr ServerError kCorrupt{"data is damaged"};  // only Quorate, among a status's errors
inline constexpr ServerError kDiskFailsReads{"disk fails reads"};           // likewise
inline constexpr ServerError kReadsWaitForMemory{"reads wait for memory"};  // likewise
inline constexpr ServerError kFutureRevision{"mvcc: required revision is a future revision"};
inline constexpr ServerError kInvalidToken{"invalid auth token"};
inline constexpr ServerError kLeaseNotFound{"requested lease not found"};
inline constexpr ServerError kNoLeader{"no leader"};
inline constexpr ServerError kNoMemberYet{
    "this machine is no member yet"};                            // only Quorate, by HTTP
inline constexpr ServerError kNotCaughtUp{"has not caught up"};  // only Quorate, in prose
inline constexpr ServerError kNotForLearner{"rpc not supported for learner"};
inline constexpr ServerError kOldAuthRevision{"revision of auth store is old"};
inline constexpr ServerError kPermissionDenied{"permission denied"};
inline constexpr ServerError kRequestTooLarge{"request is too large"};
inline constexpr ServerError kRoleExists{"role name already exists"};
inline constexpr ServerError kRootLacksRole{"root user does not have root role"};
inline constexpr ServerError kTimedOut{"request timed out"};  // a reason may follow
inline constexpr ServerError kTooManyLearners{"too many learner members in cluster"};
inline constexpr ServerError kTooManyOperations{"too many operations in txn request"};
inline constexpr ServerError kUnhealthy{"unhealthy cluster"};
inline constexpr ServerError kUserEmpty{"user name is empty"};
inline constexpr ServerError kUserNotFound{"user name not found"};

[[nodiscard]] inline bool contains(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

// True if the error is exactly this one, as a server has sent it.
[[nodiscard]] inline bool is(const Error& error, ServerError known) {
  return error.message == known.text();
}

// Also finds the error within a longer text, and behind another prefix, such as "auth: ".
[[nodiscard]] inline bool mentions(std::string_view text, ServerError known) {
  return contains(text, known.words);
}

// True if the client or the server has refused a request or a response because of its size.
[[nodiscard]] inline bool is_too_large(const Error& error) {
  return is(error, kRequestTooLarge) ||
         (error.code == Code::resource_exhausted && contains(error.message, "larger than max"));
}

// True if the call needs a login, or another user's.
[[nodiscard]] inline bool is_denial(std::string_view text) {
  return text.ends_with(kPermissionDenied.text()) || text.ends_with(kUserEmpty.words);
}

// True if a login, or another user's, may help: a denial, or a token that the server has refused.
[[nodiscard]] inline bool is_about_login(std::string_view text) {
  return is_denial(text) || mentions(text, kUserNotFound) || mentions(text, kInvalidToken) ||
         mentions(text, kOldAuthRevision) || mentions(text, kAuthFailed);
}

// True for the errors that a cluster without a quorum causes.
[[nodiscard]] inline bool may_lack_quorum(std::string_view text) {
  return contains(text, "context deadline exceeded") || contains(text, kTimedOut.text()) ||
         contains(text, kNoLeader.text()) || mentions(text, kUnhealthy);
}

// True for the error of a machine that waits to found or join a cluster. A proxy gives it too.
[[nodiscard]] inline bool may_be_no_member(std::string_view text) {
  return contains(text, "HTTP status code received from server: 503");
}

// True for the error of a port that speaks HTTP/2 but knows no call of the API, as a peer port.
[[nodiscard]] inline bool serves_no_clients(std::string_view text) {
  return contains(text, "received from server: 404");
}

// What the command line says of a call that has run out of time.
inline constexpr std::string_view kNoResponse = "no response in time";

}  // namespace quorate::client
