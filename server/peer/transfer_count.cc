#include "server/peer/transfer_count.h"

#include "common/text/hex.h"

namespace quorate::peer {

TransferCount::TransferCount(metrics::Network& metrics, Direction direction, MemberId peer)
    : metrics_{direction == Direction::send ? metrics.snapshot_send : metrics.snapshot_receive},
      peer_{peer} {
  metrics_.inflights.with({to_hex(peer_)}).add(1);
}

TransferCount::~TransferCount() {
  const std::vector<std::string> peer{to_hex(peer_)};
  metrics_.inflights.with(peer).add(-1);
  (has_succeeded_ ? metrics_.success : metrics_.failures).with(peer).add();
  if (has_succeeded_)
    metrics_.total_duration.with(peer).observe(std::chrono::steady_clock::now() - begun_);
}

}  // namespace quorate::peer
