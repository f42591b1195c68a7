#include "server/wiring/storage.h"

#include <functional>
#include <stdexcept>
#include <utility>

#include "common/fs/posix_disk.h"
#include "server/bootstrap/discovery/ticket.h"
#include "server/bootstrap/founding/promise_file.h"
#include "server/bootstrap/repair/facts.h"
#include "server/bootstrap/takeover_check.h"
#include "server/datadir/agreement.h"
#include "server/runtime/part_settings.h"

namespace quorate {
namespace {

datadir::DataDir open_data(Runtime& runtime, bootstrap::Start& start) {
  check_certificates_before_takeover(runtime.config, runtime.log);
  datadir::DataDir data = start.open();
  PosixDisk disk;
  const Status removed =
      discovery::Ticket{disk, data_layout(runtime.config.member).member}.remove();
  if (!removed) throw std::runtime_error{removed.error().message};
  if (datadir::is_just_restored(data.raft)) {
    const Status marked = repair::mark_restored(data_layout(runtime.config.member));
    if (!marked && runtime.config.checks.auto_repair) {
      throw std::runtime_error{marked.error().message};
    }
  }
  return data;
}

void measure_backend(backend::Backend& backend, metrics::Disk& disk) {
  backend.on_snapshot(
      [&disk](std::chrono::nanoseconds took) { disk.backend_snapshot_duration.observe(took); });
  backend.on_defragmented(
      [&disk](std::chrono::nanoseconds took) { disk.backend_defrag_duration.observe(took); });
  backend.on_commit(
      [&disk](std::chrono::nanoseconds took) { disk.backend_commit_duration.observe(took); });
}

}  // namespace

Storage::Storage(Runtime& runtime, bootstrap::Start& start)
    : loop_{runtime.loop},
      member_dir_{data_layout(runtime.config.member).member},
      snapshots_{data_layout(runtime.config.member), loop_},
      data_{open_data(runtime, start)},
      snapshot_loader_{std::make_unique<datadir::SnapshotLoader>(
          data_layout(runtime.config.member), data_.identity.cluster, backend(), loop_)} {
  measure_backend(backend(), runtime.metrics.disk);
}

void Storage::start(std::function<void()> ready) {
  ready = [this, then = std::move(ready)] {
    PosixDisk disk;
    bootstrap::delete_promise(disk, member_dir_);
    then();
  };
  if (!data_.bootstrap) return loop_.post(std::move(ready));
  data_.wal->append(*std::exchange(data_.bootstrap, std::nullopt),
                    [ready = std::move(ready)](const wal::WriteStats&) { ready(); });
}

void Storage::tick() {
  data_.backend->tick();
  data_.wal->tick();
}

void Storage::close() {
  snapshots_.stop();
  snapshot_loader_.reset();
  data_.backend.reset();
}

}  // namespace quorate
