// `put --keep-alive [-- COMMAND]`.
#pragma once

#include <string>
#include <vector>

#include "common/function_ref.h"
#include "ctl/keys/registration.h"

namespace quorate::ctl::keys {

struct KeptPut {
  pb::PutRequest request;
  std::int64_t ttl_seconds = 0;
  std::vector<std::string> command;  // empty: the key is kept until a signal
};

// Puts the key, calls `show`, and keeps the key. Returns the command's result.
Outcome<> put_and_keep(v3::Context& context, const KeptPut& put, const Condition& condition,
                       FunctionRef<Outcome<>(const pb::PutResponse&)> show);

}  // namespace quorate::ctl::keys
