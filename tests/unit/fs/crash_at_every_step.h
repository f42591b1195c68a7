// Interrupts a change of files at each of its operations, and then cuts the power.
#pragma once

#include <cstdint>

#include <doctest/doctest.h>

#include "common/function_ref.h"
#include "tests/sim/fake_disk.h"

namespace quorate {

// Each run has a new disk with the durable directory /member. `change` returns true if it
// succeeded, and `check` gets that result. The last runs cut the power after the change has
// succeeded.
inline void crash_at_every_step(FunctionRef<void(sim::FakeDisk&)> prepare,
                                FunctionRef<bool(sim::FakeDisk&)> change,
                                FunctionRef<void(sim::FakeDisk&, bool is_done)> check) {
  constexpr std::uint64_t kSeeds = 64;  // a seed chooses the unsynced data that survives
  std::uint64_t step = 0;
  for (bool is_done = false; !is_done;) {
    ++step;
    REQUIRE(step < 100);
    for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
      CAPTURE(step);
      CAPTURE(seed);
      sim::FakeDisk disk{Rng{seed}};
      REQUIRE(disk.make_dir("/member").has_value());
      REQUIRE(disk.sync_dir("/").has_value());
      prepare(disk);
      disk.fail_at(step, sim::FakeDisk::Failing::from_then_on);
      is_done = change(disk);
      disk.stop_failing();
      disk.cut_power();
      check(disk, is_done);
    }
  }
  CHECK(step > 1);  // the change has reported a failure
}

}  // namespace quorate
