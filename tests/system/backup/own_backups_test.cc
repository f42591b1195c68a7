// The server makes backups by itself.
#include <chrono>
#include <filesystem>
#include <fstream>
#include <set>
#include <thread>

#include "tests/support/peers/http_client.h"
#include "tests/system/backup/ctl.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::test;
namespace fs = std::filesystem;

namespace {

std::set<std::string> names_in(const fs::path& dir) {
  std::set<std::string> names;
  std::error_code none_yet;
  for (const auto& each : fs::directory_iterator{dir, none_yet}) {
    if (each.path().extension() == ".db") names.insert(each.path().filename());
  }
  return names;
}

EtcdProcess start(const fs::path& backups) {
  EtcdProcess::Options options;
  options.program = QUORATE;
  options.more_flags = {"--backup-dir=" + backups.string(), "--backup-interval=1s",
                        "--backup-keep=2"};
  return EtcdProcess{options};
}

}  // namespace

TEST_CASE("the newest backups are kept, and a server starts from them") {
  const TempDir dir;
  const fs::path backups = dir.path() / "backups";
  EtcdProcess server = start(backups);
  const Ctl ctl{QUORATECTL, server.endpoint()};
  ctl({"put", "k", "v"});
  std::set<std::string> seen;
  while (seen.size() < 4) {
    const auto now = names_in(backups);
    CHECK(now.size() <= 3);  // the new backup is written before the oldest is deleted
    seen.insert(now.begin(), now.end());
    std::this_thread::sleep_for(std::chrono::milliseconds{2});  // leaves the CPU to other tests
  }
  server.kill();
  const std::string newest = (backups / *names_in(backups).rbegin()).string();
  const std::string place = (dir.path() / "new").string();
  Ctl{QUORATECTL, "127.0.0.1:1"}({"snapshot", "restore", newest, "--data-dir", place});
  EtcdProcess::Options options;
  options.program = QUORATE;
  options.more_flags = {"--data-dir=" + place};
  const EtcdProcess restored{options};
  CHECK(Ctl{QUORATECTL, restored.endpoint()}({"get", "k", "--print-value-only"}) == "v\n");
}

TEST_CASE("a failed backup shows in the log and in the metrics") {
  const TempDir dir;
  const fs::path blocked = dir.path() / "file";
  std::ofstream{blocked} << "not a directory";
  const EtcdProcess server = start(blocked);
  CHECK(server.prints("the backup failed"));
  const std::string page = HttpClient{server.endpoint()}.ask("GET", "/metrics").body;
  CHECK(page.find("quorate_backup_last_success_timestamp_seconds 0\n") != std::string::npos);
  CHECK(page.find("quorate_backup_failures_total 0\n") == std::string::npos);
}
