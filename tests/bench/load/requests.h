// The keys and requests of loads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <numeric>
#include <string>
#include <string_view>
#include <vector>

#include "common/wire.h"

namespace quorate::bench {

inline constexpr std::string_view kPutMethod = "/etcdserverpb.KV/Put";
inline constexpr std::string_view kRangeMethod = "/etcdserverpb.KV/Range";
inline constexpr std::string_view kTxnMethod = "/etcdserverpb.KV/Txn";
inline constexpr std::string_view kWatchMethod = "/etcdserverpb.Watch/Watch";

// The n-th key of fill is padded(n, kFillKeyBytes).
inline constexpr std::size_t kFillKeyBytes = 64;

// Values of random bytes, so that no server gains by compressing them.
class Values {
 public:
  explicit Values(std::size_t bytes);
  [[nodiscard]] std::string_view at(std::uint64_t number) const;

 private:
  std::size_t bytes_;
  std::string pool_;
};

// Visits 0..count-1 once each, in a scattered order: steps by a number prime to the count.
[[nodiscard]] constexpr std::uint64_t scattered(std::uint64_t position, std::uint64_t count) {
  std::uint64_t step = 618'033'989;
  while (std::gcd(step, count) != 1) ++step;
  return position * step % count;
}
static_assert(scattered(1, 23) != scattered(0, 23), "23 divides the first step");

// Returns the first field with this number, or an empty field.
[[nodiscard]] wire::Reader::Field field_of(std::string_view message, std::uint32_t number);

// Returns the number in decimal, padded with leading zeros to `bytes`.
[[nodiscard]] std::string padded(std::uint64_t number, std::size_t bytes);

[[nodiscard]] std::string put_request(std::string_view key, std::string_view value,
                                      std::int64_t lease = 0);
// All `puts` are encoded PutRequests.
[[nodiscard]] std::string txn_of(const std::vector<std::string>& puts);

}  // namespace quorate::bench
