// A transaction request, shared by the code that checks it, applies it and responds to it.
#pragma once

#include <memory>
#include <string_view>

#include "proto/rpc.pb.h"

namespace quorate::replica {

using TxnPtr = std::shared_ptr<const etcdserverpb::TxnRequest>;

// Null if the bytes are not a TxnRequest. The request is parsed into an arena, because allocating
// its hundreds of parts one by one would cost more than applying them.
[[nodiscard]] TxnPtr parse_txn(std::string_view wire);

}  // namespace quorate::replica
