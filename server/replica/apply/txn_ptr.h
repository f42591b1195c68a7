// A transaction's request, shared by who checks it, applies it and answers it.
#pragma once

#include <memory>
#include <string_view>

#include "proto/rpc.pb.h"

namespace quorate::replica {

using TxnPtr = std::shared_ptr<const etcdserverpb::TxnRequest>;

// Null when the bytes are no TxnRequest. Its hundreds of parts lie side by side, and are taken from
// the heap and given back together: one by one they would cost more than applying them.
[[nodiscard]] TxnPtr parse_txn(std::string_view wire);

}  // namespace quorate::replica
