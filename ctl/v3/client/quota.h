// A write beyond the quota raises NOSPACE, which stops the puts of all clients. So a command that
// knows how much it will write checks the quota first.
#pragma once

#include <chrono>
#include <cstdint>

#include "common/page_fill.h"
#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// Estimates how much a backend grows. An overwritten or deleted value frees nothing until a
// compaction. Pure.
class Growth {
 public:
  void add_put(std::uint64_t key_and_value_bytes);
  void add_deletion(std::uint64_t key_bytes);
  // 0 without a put, because the quota never refuses a deletion.
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  std::uint64_t puts_ = 0;
  PageFill pages_;
  std::uint64_t page_bytes_ = 0;
};

// Code::failed_precondition: the connected member has too little space. Passes if the member does
// not tell its quota. `timeout` limits each call. Waiting for a compaction delays a refusal by
// some seconds.
enum class AwaitCompaction : bool { no, yes };
Status check_quota(Client& client, const Growth& growth, std::chrono::nanoseconds timeout,
                   AwaitCompaction awaits = AwaitCompaction::yes);
// The same for an `undo`, whose source is the store's own history. So that history is not free
// space, and the writes must not cause a compaction by size, for the quota or for the disk. The
// error gives no advice.
Status check_quota_beside_history(Client& client, const Growth& growth,
                                  std::chrono::nanoseconds timeout);

}  // namespace quorate::ctl::v3
