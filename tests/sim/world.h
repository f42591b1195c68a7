// The members' environment: time, randomness, network and trace. All are fake and come from one
// seed.
#pragma once

#include <cstdint>

#include "common/rng.h"
#include "tests/sim/network.h"
#include "tests/sim/scheduler.h"
#include "tests/sim/trace.h"

namespace quorate::sim {

struct World {
  explicit World(std::uint64_t seed)
      : rng{seed}, network{scheduler, rng.fork()}, trace{scheduler} {}

  Rng rng;
  Scheduler scheduler;
  Network network;
  Trace trace;
};

}  // namespace quorate::sim
