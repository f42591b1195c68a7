// A backend and its backup directory, for tests.
#pragma once

#include <algorithm>
#include <atomic>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "server/backend/backend_writer.h"
#include "server/backup/backup_folder.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/fake_clock.h"
#include "tests/unit/common/temp_dir.h"

namespace quorate::backup::testing {

inline const std::string kHistory = "aaaaaaaaaaaa";
inline const std::string kOtherHistory = "bbbbbbbbbbbb";

// So many days after 2026-01-01.
inline Clock::Wall day(int number) {
  return std::chrono::sys_days{std::chrono::year{2026} / 1 / 1} + std::chrono::days{number};
}

inline Origin origin_of(const std::string& history) {
  return {history, "a", ClusterId{1}, MemberId{2}};
}

struct SampleBackups {
  // Adds a snapshot of a backend that has applied the entry `index`.
  Result<SnapshotInfo> add(std::uint64_t index, Clock::Wall time,
                           Trigger trigger = Trigger::schedule,
                           const Origin& origin = origin_of(kHistory)) {
    {
      backend::BackendWriter writer{backend::testing::options_for(backend)};
      backend::testing::write_rows(writer, ++rows, 1, index);
    }
    return BackupFolder{disk, origin}.add(backend, trigger, FakeClock{time}, is_cancelled);
  }

  [[nodiscard]] std::vector<std::string> names() const {
    std::vector<std::string> out;
    for (const auto& each : std::filesystem::directory_iterator{path}) {
      out.push_back(each.path().filename().string());
    }
    std::ranges::sort(out);
    return out;
  }

  TempDir dir;
  std::filesystem::path path = dir.path() / "missing" / "backups";
  std::string backend = dir.file("table.db");
  std::int64_t rows = 0;
  std::atomic<bool> is_cancelled{false};
  std::shared_ptr<BackupDisk> disk = BackupDisk::open_folder(path).value();
  BackupFolder folder{disk, origin_of(kHistory)};
};

}  // namespace quorate::backup::testing
