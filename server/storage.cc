#include "server/storage.h"

#include <stdexcept>
#include <utility>

#include "server/datadir/etcd/take_over.h"
#include "server/discovery/ticket.h"
#include "server/found/promise_file.h"
#include "server/notify.h"
#include "server/part_settings.h"
#include "server/repair/facts.h"
#include "server/start/first_start.h"

namespace quorate {
namespace {

datadir::DataDir open_data(Runtime& runtime, const std::optional<datadir::FirstCluster>& first) {
  // Converting a large database of etcd can take longer than systemd waits for a start.
  const bool converts = datadir::etcd::has_etcd_data(data_layout(runtime.config.member));
  const std::jthread extension = converts ? extend_start_timeout() : std::jthread{};
  datadir::DataDir data = datadir::open_data_dir(data_settings(runtime.config, runtime.log, first),
                                                 runtime.loop, runtime.clock, runtime.log);
  const Status removed = discovery::Ticket{data_layout(runtime.config.member).member}.remove();
  if (!removed) throw std::runtime_error{removed.error().message};
  if (is_just_restored(data)) {
    const Status marked = repair::mark_restored(data_layout(runtime.config.member));
    if (!marked && runtime.config.checks.auto_repair) {
      throw std::runtime_error{marked.error().message};
    }
  }
  check_restored_member(runtime.config, data);
  return data;
}

// Indexing and hashing a backend of gigabytes can take longer than systemd waits, too.
std::jthread extend_start_if_large(const datadir::Layout& layout) {
  constexpr std::uintmax_t kLargeBytes = std::uintmax_t{1} << 30;
  std::error_code error;
  const std::uintmax_t bytes = std::filesystem::file_size(layout.backend, error);
  return !error && bytes >= kLargeBytes ? extend_start_timeout() : std::jthread{};
}

void measure_backend(backend::Backend& backend, metrics::Disk& disk) {
  backend.on_snapshot(
      [&disk](std::chrono::nanoseconds took) { disk.backend_snapshot_duration.observe(took); });
  backend.on_defragmented(
      [&disk](std::chrono::nanoseconds took) { disk.backend_defrag_duration.observe(took); });
  backend.on_commit([&disk](const replica::BackendWritten& written) {
    disk.backend_commit_duration.observe(written.commit_time);
  });
}

}  // namespace

Storage::Storage(Runtime& runtime, const std::optional<datadir::FirstCluster>& first)
    : loop_{runtime.loop},
      member_dir_{data_layout(runtime.config.member).member},
      start_extension_{extend_start_if_large(data_layout(runtime.config.member))},
      snapshots_{data_layout(runtime.config.member), loop_},
      data_{open_data(runtime, first)},
      snapshot_loader_{std::make_unique<datadir::SnapshotLoader>(data_layout(runtime.config.member),
                                                                 backend(), loop_)} {
  measure_backend(backend(), runtime.metrics.disk);
}

void Storage::start(std::function<void()> ready) {
  ready = [this, then = std::move(ready)] {
    found::delete_promise(member_dir_);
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
