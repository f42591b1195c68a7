#include "common/sys/transfer_slice.h"

#include <doctest/doctest.h>

namespace quorate {
namespace {

TEST_CASE("a connection that has given way may work for half as long as it has waited") {
  using std::chrono::milliseconds;
  const TransferSlice::Instant start{std::chrono::hours{1}};
  TransferSlice slice;
  slice.give_way(start);
  SUBCASE("an idle loop gives the smallest slice") {
    slice.begin(start + std::chrono::microseconds{10});
    CHECK(slice.left() == TransferSlice::kBytesMin);
  }
  SUBCASE("a loop that has stood still gives the largest slice") {
    slice.begin(start + std::chrono::seconds{10});
    CHECK(slice.left() == TransferSlice::kBytesMax);
  }
  SUBCASE("the rest of a slice stays for as long as the wait took") {
    slice.begin(start + milliseconds{10});
    CHECK(slice.left() == 5'000'000);
    slice.spend(1'000'000);
    slice.begin(start + milliseconds{19});
    CHECK(slice.left() == 4'000'000);
    slice.begin(start + milliseconds{20});
    CHECK(slice.left() == TransferSlice::kBytesMin);
  }
}

}  // namespace
}  // namespace quorate
