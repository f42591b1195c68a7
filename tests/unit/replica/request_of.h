// Converts a protobuf message to the replica's Request.
#pragma once

#include <memory>

#include "server/replica/apply/command.h"

namespace quorate::replica {

template <class Message>
Request request_of(const Message& message) {
  return message;
}
inline Request request_of(const etcdserverpb::TxnRequest& txn) {
  return std::make_shared<const etcdserverpb::TxnRequest>(txn);
}

}  // namespace quorate::replica
