#include "server/replica/apply/txn_ptr.h"

#include <algorithm>

#include "common/parse_message.h"

namespace quorate::replica {
namespace {

using etcdserverpb::TxnRequest;

struct Parsed {
  explicit Parsed(const google::protobuf::ArenaOptions& options)
      : arena{options}, request{TxnRequest::default_instance().New(&arena)} {}

  google::protobuf::Arena arena;
  TxnRequest* request;
};

}  // namespace

TxnPtr parse_txn(std::string_view wire) {
  // Once parsed, small operations take about twice their size on the wire.
  google::protobuf::ArenaOptions options;
  options.start_block_size = std::clamp<std::size_t>(2 * wire.size(), 512, 32 * 1024);
  const auto parsed = std::make_shared<Parsed>(options);
  if (!parse_message(wire, *parsed->request)) return nullptr;
  return {parsed, parsed->request};
}

}  // namespace quorate::replica
