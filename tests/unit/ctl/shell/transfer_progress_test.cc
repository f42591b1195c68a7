#include "ctl/shell/io/transfer_progress.h"

#include <doctest/doctest.h>

using namespace quorate::ctl;
using namespace std::chrono_literals;

TEST_CASE("the progress shows the size, the rate and the remaining time") {
  CHECK(transfer_text(Unit::bytes, 50'000'000, 200'000'000, 500ms) ==
        "50 MB of 200 MB, 100 MB/s, 2 s left");
  CHECK(transfer_text(Unit::bytes, 1'000'000, 1'000'000'000, 1s) ==
        "1.0 MB of 1.0 GB, 1.0 MB/s, 16 min left");
  CHECK(transfer_text(Unit::bytes, 1'000'000, 100'000'000'000, 1s) ==
        "1.0 MB of 100 GB, 1.0 MB/s, 27 h left");
  CHECK(transfer_text(Unit::bytes, 200, 200, 1s) == "200 B of 200 B, 200 B/s, 0 s left");
}

TEST_CASE("keys are counted one by one") {
  CHECK(transfer_text(Unit::keys, 12, 24, 2s) == "12 of 24 keys, 6/s, 2 s left");
}

TEST_CASE("the progress shows no remaining time without a rate") {
  CHECK(transfer_text(Unit::bytes, 0, 200, 0s) == "0 B of 200 B");
  CHECK(transfer_text(Unit::bytes, 0, 200, 5s) == "0 B of 200 B");
}

TEST_CASE("the progress tolerates a server that sends more than it announced") {
  CHECK(transfer_text(Unit::bytes, 300, 200, 1s) == "300 B of 200 B, 300 B/s, 0 s left");
}
