// How clients recognize the errors of a server, which they can tell apart only by their text.
#pragma once

#include <string>
#include <string_view>

#include "common/etcd_error.h"

namespace quorate::client {

using namespace etcd_error;

// Parts of longer texts. Only Quorate sends those after the first.
inline constexpr ServerError kAuthFailed{{}, "authentication failed"};  // a reason follows
inline constexpr ServerError kCorrupt{{}, "data is damaged"};           // among a status's errors
inline constexpr ServerError kDiskFailsReads{{}, "disk fails reads"};   // likewise
inline constexpr ServerError kReadsWaitForMemory{{}, "reads wait for memory"};   // likewise
inline constexpr ServerError kNoMemberYet{{}, "this machine is no member yet"};  // by HTTP
inline constexpr ServerError kNotCaughtUp{{}, "has not caught up"};

[[nodiscard]] inline bool contains(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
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
  return mentions(text, kDeadlineExceeded) || contains(text, kTimedOut.text()) ||
         contains(text, kNoLeader.text()) || mentions(text, kUnhealthy);
}

// True for the error of a machine that waits to found or join a cluster. A proxy gives it too.
[[nodiscard]] inline bool may_be_no_member(std::string_view text) {
  return contains(text, kHttpStatus.text() + "503");
}

// True for the error of a port that speaks HTTP/2 but knows no call of the API, as a peer port.
[[nodiscard]] inline bool serves_no_clients(std::string_view text) {
  return contains(text, kHttpStatus.text() + "404");
}

// What etcd's v2 client says of a response from another kind of server.
inline constexpr const char* kNoJson =
    "client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint";

// What the command line says of a call that has run out of time.
inline constexpr std::string_view kNoResponse = "no response in time";

}  // namespace quorate::client
