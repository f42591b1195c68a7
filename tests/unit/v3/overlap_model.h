// A model of the check that a transaction changes no key twice. It uses sets of a few known keys
// instead of intervals.
#pragma once

#include <string>
#include <vector>

#include "proto/rpc.pb.h"

namespace quorate::v3::testing {

// All keys the model knows. Requires: requests put no others.
[[nodiscard]] const std::vector<std::string>& model_keys();
[[nodiscard]] bool model_has_overlap(const etcdserverpb::TxnRequest& request);

}  // namespace quorate::v3::testing
