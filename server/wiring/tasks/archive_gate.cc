#include "server/wiring/tasks/archive_gate.h"

#include <memory>

namespace quorate {

void ArchiveGate::write(replica::BackendBatch batch,
                        Callback<void(const replica::BackendWritten&)> written) {
  last_index_ = batch.applied;
  for (Archiver* each : archivers_) each->write(batch);
  after_archivers(
      [&backend = backend_, batch = std::move(batch), written = std::move(written)]() mutable {
        backend.write(std::move(batch), std::move(written));
      });
}

void ArchiveGate::drop(mvcc::RowSet rows, Callback<void(const replica::BackendWritten&)> done) {
  after_archivers([&backend = backend_, rows = std::move(rows), done = std::move(done)]() mutable {
    backend.drop(std::move(rows), std::move(done));
  });
}

// Each archiver calls back in order, so the backend gets the calls in order too.
void ArchiveGate::after_archivers(Callback<void()> call) {
  ENSURE(has_archivers());
  struct Waiting {
    std::size_t archiver_count = 0;
    Callback<void()> call;
  };
  // Shared by the archivers.
  const auto waiting = std::make_shared<Waiting>(Waiting{archivers_.size(), std::move(call)});
  for (Archiver* each : archivers_) {
    each->when_written([waiting] {
      if (--waiting->archiver_count == 0) waiting->call();
    });
  }
}

}  // namespace quorate
