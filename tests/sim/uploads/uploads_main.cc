// Simulates the uploads of a cluster's backups.
//
//   uploads_sim_test [--seed FIRST] [--seeds COUNT] [--trace]
#include <fmt/format.h>

#include "tests/sim/seed_loop.h"
#include "tests/sim/uploads/world.h"

int main(int argc, char** argv) {
  namespace uploads = quorate::sim::uploads;
  uploads::Counts counts;
  const int status = quorate::sim::run_seeds(argc, argv, 300, [&](std::uint64_t seed, bool traces) {
    uploads::World{seed, traces, counts}.run();
  });
  fmt::print("checked {} ages and {} moments\n", counts.checked_ages, counts.checked_moments);
  fmt::print("{} requests, {} losses, {} gaps, {} further histories\n", counts.requests,
             counts.losses, counts.gaps, counts.histories);
  return status;
}
