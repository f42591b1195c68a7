// How a command fails: a message for the operator and an exit status, the same as etcdctl's.
#pragma once

#include <string>
#include <utility>

#include "common/result.h"

namespace quorate::ctl {

// Exit statuses. `lock` also passes on the status of the command that it runs.
inline constexpr int kExitError = 1;          // the server or an RPC failed, a flag did not parse
inline constexpr int kExitBadConnection = 2;  // no client could be made
inline constexpr int kExitBadInput = 3;       // bad input on stdin (txn, watch -i)
inline constexpr int kExitBadFeature = 4;     // a flag has an unsupported value
inline constexpr int kExitInterrupted = 5;    // a stream ended unexpectedly
inline constexpr int kExitBadArgs = 128;
inline constexpr int kExitNoKey = 8;  // `get` or `del` with --must-exist has found no key

struct Failure {
  Failure() = default;
  Failure(int exit_status, std::string error_line, std::string more = {})
      : status{exit_status}, text{std::move(error_line)}, after{std::move(more)} {}

  int status = kExitError;
  std::string text;    // printed as "Error: TEXT"; empty if the command has reported the error
  std::string after;   // whole lines to print after the error, such as the usage
  std::string advice;  // one more line, for a terminal only: scripts match etcdctl's errors

  [[nodiscard]] Failure advising(std::string line) && {
    advice = std::move(line);
    return std::move(*this);
  }
};

// A value, or the failure that ends the command.
template <class T = void>
using Outcome = Result<T, Failure>;

inline Failure bad_args(std::string text) {
  return {kExitBadArgs, std::move(text)};
}

}  // namespace quorate::ctl
