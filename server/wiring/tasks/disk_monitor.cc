#include "server/wiring/tasks/disk_monitor.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include "common/full_disk.h"
#include "common/sys/disk_space.h"
#include "server/datadir/directory_lock.h"
#include "server/runtime/part_settings.h"

namespace quorate {
namespace {

constexpr std::uint64_t kUnknownFreeBytes = std::numeric_limits<std::uint64_t>::max();

std::uint64_t least_free_bytes(const config::MemberConfig& member) {
  std::uint64_t free_bytes = kUnknownFreeBytes;
  // Each may be a mount point. This use also lets an idle server notice that its files are gone.
  const datadir::Layout place = data_layout(member);
  for (const auto& directory : {place.member, place.wal}) {
    const auto disk = disk_space(directory);
    if (disk) free_bytes = std::min(free_bytes, disk->bytes());
  }
  return free_bytes;
}

}  // namespace

DiskMonitor::DiskMonitor(Runtime& runtime, WalPort& wal, replica::Quota& quota,
                         LeaderStepDown& step_down)
    : runtime_{runtime}, wal_{wal}, quota_{quota}, step_down_{step_down} {
  const std::uint64_t free_bytes = least_free_bytes(runtime_.config.member);
  wal_.set_free_bytes(free_bytes);
  quota_.set_disk_space(free_bytes);
}

void DiskMonitor::tick() {
  runtime_.metrics.disk.wal_wait.set(std::chrono::duration<double>(wal_.waits()).count());
  step_down_.look_at_disk(wal_.waits(), is_full_);
  if (std::exchange(is_measuring_, true)) return;
  worker_.post([this] {
    const std::uint64_t free_bytes = least_free_bytes(runtime_.config.member);
    const bool has_moved = datadir::has_moved(data_layout(runtime_.config.member));
    runtime_.loop.post([this, free_bytes, has_moved] {
      note_move(has_moved);
      measured(free_bytes);
    });
  });
}

// The server goes on, as etcd does. After an exit, a supervisor could start it between the two
// moves of a swap, and it would create an empty member/.
void DiskMonitor::note_move(bool has_moved) {
  const bool is_news = has_moved && moved_.value() == 0;
  moved_.set(has_moved ? 1 : 0);
  if (!is_news) return;
  const config::MemberConfig& member = runtime_.config.member;
  runtime_.log.warn(
      "the data directory was moved; writes still go to the moved files, which the next start will "
      "not use",
      {{"data-dir", member.data_dir}, {"wal-dir", member.wal_dir}});
}

void DiskMonitor::measured(std::uint64_t free_bytes) {
  is_measuring_ = false;
  runtime_.metrics.disk.available_bytes.set(free_bytes == kUnknownFreeBytes
                                                ? std::numeric_limits<double>::quiet_NaN()
                                                : static_cast<double>(free_bytes));
  const bool is_full = free_bytes < kDiskSpaceMin;
  quota_.set_disk_space(is_full ? 0 : free_bytes);
  wal_.set_free_bytes(free_bytes);
  if (is_full) step_down_.look_at_disk(wal_.waits(), is_full);
  if (is_full == std::exchange(is_full_, is_full)) return;
  const config::MemberConfig& member = runtime_.config.member;
  if (is_full) {
    runtime_.log.error(
        "the disk of the data directory is nearly full: puts are rejected until space is freed",
        {{"data-dir", member.data_dir}, {"wal-dir", member.wal_dir}});
  } else {
    runtime_.log.info("the disk of the data directory has enough free space again");
  }
}

}  // namespace quorate
