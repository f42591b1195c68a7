// The main thread's part in the reads that a connection thread serves (direct_reads.h).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/callback.h"
#include "server/replica/read/range_read.h"
#include "server/v3/rpc/grpc_call.h"
#include "server/v3/rpc/respond.h"

namespace quorate::v3 {

inline constexpr std::string_view kRangePath = "/etcdserverpb.KV/Range";

struct DirectRead {
  CallContext context;
  std::string client_version;  // as sent
  std::string message;
  replica::RangeQuery query;
  std::chrono::steady_clock::time_point begun;

  bool is_declined = false;   // by the main thread; the ordinary way says why
  std::optional<Code> end{};  // nothing if the read has taken the ordinary way
  std::size_t response_bytes = 0;
  std::int64_t response_count = 0;
  net::HolderPtr unidentified{};  // its connection, if that has credentials but no user yet
};

// The reads of one turn of a connection thread. Thread: the one that it was last posted to.
struct ReadBatch {
  std::uint64_t number = 0;
  bool is_serializable = false;
  std::vector<DirectRead> reads{};

  // From the main thread.
  Status confirmed{};
  Header
      header{};  // its revision is that of the reads, and of the permissions that they have passed
  std::size_t free_bytes = 0;  // of the response budget

  std::chrono::nanoseconds read_time{};  // the mean of the reads
};

// Waits until the reads may begin, declines those that the main thread must serve itself, and
// returns the batch through `done`. Thread: main.
void admit(Services& services, ReadBatch batch, Callback<void(ReadBatch)> done);

// Counts and logs the reads that have ended, as their calls would have. Thread: main.
void account(const GrpcContext& grpc, const ReadBatch& batch);

}  // namespace quorate::v3
