// How a command fails: a message for the operator and an exit status, the same as etcdctl's.
#pragma once

#include <string>
#include <utility>

#include <boost/system/result.hpp>

#include "common/ensure.h"

namespace quorate::ctl {

// Exit statuses. `lock` also passes on the status of the command that it runs.
inline constexpr int kExitError = 1;          // the server or an RPC failed, a flag did not parse
inline constexpr int kExitBadConnection = 2;  // no client could be made
inline constexpr int kExitBadInput = 3;       // bad input on stdin (txn, watch -i)
inline constexpr int kExitBadFeature = 4;     // a flag has an unsupported value
inline constexpr int kExitInterrupted = 5;    // a stream ended unexpectedly
inline constexpr int kExitBadArgs = 128;

struct Failure {
  Failure() = default;
  Failure(int exit_status, std::string error_line, std::string more = {})
      : status{exit_status}, text{std::move(error_line)}, after{std::move(more)} {}

  int status = kExitError;
  std::string text;   // printed as "Error: TEXT"; empty if the command has reported the error
  std::string after;  // whole lines to print after the error, such as the usage
};

// A value, or the failure that ends the command.
template <class T = void>
using Outcome = boost::system::result<T, Failure>;

inline Failure bad_args(std::string text) {
  return {kExitBadArgs, std::move(text)};
}

// boost::system::result::value() calls this if it holds a failure, which is a bug in our code.
[[noreturn]] inline void throw_exception_from_error(const Failure& failure,
                                                    const boost::source_location& where) {
  ensure_failed(failure.text.c_str(), where.file_name(), static_cast<int>(where.line()));
}

}  // namespace quorate::ctl
