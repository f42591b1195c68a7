#include "ctl/v3/client/error_text.h"

#include <fmt/format.h>

#include "common/etcd_error.h"

namespace quorate::ctl::v3 {

std::string error_text(const Error& error) {
  const bool is_own = is(error, etcd_error::kDeadlineExceeded) || is(error, etcd_error::kCanceled);
  const bool is_whole = error.message.starts_with("rpc error: ");  // relayed by a server
  if (is_own || is_whole || etcd_error::is_defined(error.message)) return error.message;
  return fmt::format("rpc error: code = {} desc = {}", code_name(error.code), error.message);
}

}  // namespace quorate::ctl::v3
