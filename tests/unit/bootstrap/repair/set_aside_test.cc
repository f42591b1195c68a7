// Ends the process or cuts the power at every operation of a repair, and again at every operation
// of the next start.
#include "server/bootstrap/repair/set_aside.h"

#include <doctest/doctest.h>

#include "tests/sim/fake_disk.h"

namespace quorate::repair {
namespace {

namespace fs = std::filesystem;

constexpr MemberId kFormer{42};

class Machine {
 public:
  Machine(bool has_log_apart, std::uint64_t seed)
      : disk{Rng{seed}}, place{"/data", has_log_apart ? "/wal" : ""}, is_apart_{has_log_apart} {
    for (const fs::path& dir : {place.root, place.member, place.wal, place.member / kEtcds}) {
      REQUIRE(disk.make_dir(dir).has_value());
      REQUIRE(disk.sync_dir(dir.parent_path()).has_value());
    }
    put_corrupt();
  }

  void put_corrupt() {
    for (const fs::path& file : corrupted()) disk.put(file, "damaged " + file.string());
  }

  // One run of the server, up to its exec or until it serves. False if an operation has failed.
  bool run() {
    const auto note = resume_repair(disk, place);
    if (!note) return false;
    if (*note) {
      check_kept((*note)->number);
      return write_new(place.wal / "00000001.wal") && write_new(place.backend) &&
             end_repair(disk, place).has_value();
    }
    // Without a note, a server would found a cluster on no files, or run on a part of them.
    REQUIRE(disk.has(place.backend));
    if (disk.bytes(place.backend) == "new") return true;
    for (const fs::path& file : corrupted()) check_holds(file, "damaged " + file.string());
    const Note wanted{ClusterId{7}, kFormer, {"http://b:2380"}, "a finding", is_apart_};
    return begin_repair(disk, place, wanted).has_value();
  }

  // The n-th operation and all later ones fail. False if the repair has needed fewer.
  bool run_until(std::uint64_t operation) {
    disk.fail_at(operation, sim::FakeDisk::Failing::from_then_on);
    const bool has_crashed = !run() || !run();
    disk.stop_failing();
    return has_crashed;
  }

  void finish(unsigned number = 1) {
    REQUIRE(run());
    REQUIRE(run());
    disk.cut_power();
    check_kept(number);
    check_holds(place.wal / "00000001.wal", "new");
    check_holds(place.backend, "new");
    REQUIRE(former_identities(disk, place) == std::vector<MemberId>(number, kFormer));
    REQUIRE(disk.has(place.member / kEtcds));
  }

  void check_kept(unsigned number) {
    const std::string name = "kept-damaged-" + std::to_string(number);
    const fs::path log = is_apart_ ? place.wal / name : place.member / name / "wal";
    for (const fs::path& file : corrupted()) {
      const bool is_log = file.parent_path() == place.wal;
      const std::string content = "damaged " + file.string();
      check_holds((is_log ? log : place.member / name) / file.filename(), content);
      REQUIRE((!disk.has(file) || disk.bytes(file) != content));
    }
  }

  sim::FakeDisk disk;
  datadir::Layout place;

 private:
  static constexpr const char* kEtcds = "kept-etcd-1";

  [[nodiscard]] std::vector<fs::path> corrupted() const {
    return {place.wal / "00000001.wal", place.wal / "00000002.wal", place.backend,
            place.member / "table.db-wal", place.backup_history};
  }

  void check_holds(const fs::path& file, const std::string& content) const {
    CAPTURE(file.native());
    REQUIRE(disk.has(file));
    REQUIRE((disk.bytes(file) == content));
  }

  bool write_new(const fs::path& path) {
    const auto file = disk.open(path, Disk::Access::create);
    return file && (*file)->write(0, "new") && (*file)->sync() && disk.sync_dir(path.parent_path());
  }

  bool is_apart_;
};

// The first crash keeps what was not synced, and the second may lose it. False if the second one
// came too late.
bool crash_twice(bool has_log_apart, std::uint64_t first, std::uint64_t second) {
  CAPTURE(first);
  CAPTURE(second);
  Machine machine{has_log_apart, first * 1000 + second};
  (void)machine.run_until(first);
  machine.disk.end_process();
  const bool has_crashed = machine.run_until(second);
  machine.disk.cut_power();
  machine.finish();
  return has_crashed;
}

}  // namespace

TEST_CASE("after a power cut at any operation, the repair goes on and keeps every file") {
  for (const bool has_log_apart : {false, true}) {
    for (std::uint64_t seed = 1; seed <= 8; ++seed) {
      std::uint64_t operation = 1;
      for (bool has_crashed = true; has_crashed; ++operation) {
        CAPTURE(has_log_apart);
        CAPTURE(seed);
        CAPTURE(operation);
        Machine machine{has_log_apart, seed * 1000 + operation};
        has_crashed = machine.run_until(operation);
        machine.disk.cut_power();
        machine.finish();
      }
      CHECK(operation > 30);
    }
  }
}

TEST_CASE("a repair also goes on after a kill at any operation and a later power cut") {
  for (const bool has_log_apart : {false, true}) {
    CAPTURE(has_log_apart);
    for (std::uint64_t first = 1; Machine{has_log_apart, 1}.run_until(first); ++first) {
      for (std::uint64_t second = 1; crash_twice(has_log_apart, first, second);) ++second;
    }
  }
}

TEST_CASE("a move does not go on while the log's disk is missing") {
  std::uint64_t operation = 1;
  const auto is_moving = [](Machine& machine) {
    return machine.disk.has(machine.place.member / "repair-moving");
  };
  for (;; ++operation) {
    Machine machine{true, 1};
    REQUIRE(machine.run_until(operation));
    if (!is_moving(machine)) continue;
    REQUIRE(machine.disk.make_dir("/unmounted").has_value());
    const auto resumed = resume_repair(machine.disk, {"/data", "/unmounted"});
    REQUIRE(!resumed.has_value());
    CHECK(resumed.error().code == Code::failed_precondition);
    return machine.finish();
  }
}

TEST_CASE("a second repair keeps the files of the first") {
  for (const bool has_log_apart : {false, true}) {
    Machine machine{has_log_apart, 1};
    machine.finish(1);
    machine.put_corrupt();
    machine.finish(2);
    machine.check_kept(1);
  }
}

}  // namespace quorate::repair
