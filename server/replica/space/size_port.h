// The port through which compaction by size learns the sizes of values. Only the backend has them.
#pragma once

#include "common/callback.h"
#include "server/replica/space/history_walk.h"

namespace quorate::replica {

class SizePort {
 public:
  using Measure = Callback<Result<MeasuredHistory>(const ReadValueSizes&)>;
  using Measured = Callback<void(Result<MeasuredHistory>)>;

  virtual ~SizePort() = default;
  // Runs `work`, perhaps on another thread. `done` gets its result later, on the main thread.
  virtual void measure(Measure work, Measured done) = 0;
};

}  // namespace quorate::replica
