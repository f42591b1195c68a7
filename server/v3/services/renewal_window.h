// The keep-alives of one stream. A follower asks the leader for each, so several are under way at a
// time. The responses leave in the order of the requests.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "common/clock.h"
#include "common/id.h"
#include "common/result.h"

namespace quorate::v3 {

// Thread: main. It does no I/O.
class RenewalWindow {
 public:
  // Only the oldest keep-alives are under way.
  static constexpr std::size_t kSize = 32;
  // A client counts the TTL from the arrival of the response. So a lease is renewed again if its
  // response has waited longer than this behind an earlier one.
  static constexpr std::chrono::milliseconds kHeldMax{250};

  struct Renewal {
    std::uint64_t number;
    LeaseId id;
  };
  struct Response {
    LeaseId id;
    Result<std::int64_t> ttl;
  };

  void add(LeaseId id);
  // The keep-alives without a response.
  [[nodiscard]] std::size_t size() const { return slots_.size() + queued_.size(); }

  // Returns a renewal that the caller must carry out, and report once with finished().
  [[nodiscard]] std::optional<Renewal> next_renewal();
  void finished(std::uint64_t number, Result<std::int64_t> ttl, Clock::Steady now);
  [[nodiscard]] std::optional<Response> next_response(Clock::Steady now);

 private:
  struct Slot {
    LeaseId id;
    bool has_begun = false;
    std::optional<Result<std::int64_t>> ttl{};
    Clock::Steady finished_at{};
  };

  std::deque<Slot> slots_;       // at most kSize
  std::deque<LeaseId> queued_;   // behind the slots
  std::uint64_t responded_ = 0;  // the number of the first slot
};

}  // namespace quorate::v3
