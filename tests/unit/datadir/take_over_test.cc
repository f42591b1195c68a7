// Kills a member at each step of restoring a received snapshot.
#include <sys/wait.h>
#include <unistd.h>

#include <doctest/doctest.h>

#include "tests/unit/datadir/file_changes.h"
#include "tests/unit/datadir/received_state.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::testing;
using replica::SnapshotFormat;
namespace fs = std::filesystem;

namespace {

// Runs `prepare` and `work` in a child process, and kills the child before the nth file change of
// `work`. True if the child got to the end.
bool run_unless_killed(std::uint64_t nth, const std::function<void()>& prepare,
                       const std::function<void()>& work) {
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    prepare();
    quorate::testing::kill_before_change(nth);
    work();
    ::_exit(0);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  REQUIRE((WIFSIGNALED(status) || WEXITSTATUS(status) == 0));
  return WIFEXITED(status);
}

void begin(Directory& directory) {
  DataDir data = directory.open(first_cluster);
  directory.append(data, *data.bootstrap);
}

void check_new_state(Directory& directory) {
  const DataDir data = directory.open();
  CHECK(data.raft.applied == kPlace.index);
  CHECK(data.raft.entries.size() == 1);
  CHECK(keys_of(data) == std::vector<std::string>{"a", "a", "a", "b", "b"});
  CHECK_FALSE(fs::exists(directory.place.received));
  CHECK(fs::hard_link_count(directory.place.backend) == 2);
  CHECK(fs::equivalent(directory.place.etcd_backend, directory.place.backend));
  CHECK_FALSE(fs::exists(directory.place.member / "kept-etcd-1"));
}

}  // namespace

TEST_CASE("a member that is killed while it receives a snapshot keeps its old state") {
  const std::string image = sqlite_snapshot();
  bool is_done = false;
  std::uint64_t nth = 0;
  while (!is_done) {
    ++nth;
    CAPTURE(nth);
    Directory directory;
    begin(directory);
    is_done = run_unless_killed(
        nth, [] {}, [&] { (void)directory.receive(image, SnapshotFormat::sqlite); });
    const DataDir data = directory.open();
    CHECK(data.raft.applied == Index{});
    CHECK(data.raft.entries.size() == 1);
    CHECK_FALSE(fs::exists(directory.place.received));
  }
  CHECK(nth > 5);
}

TEST_CASE("a member that is killed while it installs a snapshot has the new state") {
  const std::string image = sqlite_snapshot();
  bool is_done = false;
  std::uint64_t nth = 0;
  while (!is_done) {
    ++nth;
    CAPTURE(nth);
    Directory directory;
    begin(directory);
    std::optional<DataDir> data;
    is_done = run_unless_killed(
        nth,
        [&] {
          data.emplace(directory.open());
          (void)directory.receive(image, SnapshotFormat::sqlite);
          directory.begin_behind_state(*data);
        },
        [&] {
          bool is_taken_over = false;
          const fs::path backend = received_backend(directory.place, kPlace.index, kPlace.term);
          data->backend->take_over(backend, [&](const backend::Loaded&) { is_taken_over = true; });
          directory.loop.run_until([&] { return is_taken_over; });
        });
    check_new_state(directory);
  }
  CHECK(nth > 10);
}

TEST_CASE("a member killed in the start that installs a snapshot installs it at the next") {
  const std::string image = sqlite_snapshot();
  bool is_done = false;
  std::uint64_t nth = 0;
  while (!is_done) {
    ++nth;
    CAPTURE(nth);
    Directory directory;
    begin(directory);
    {
      DataDir data = directory.open();
      REQUIRE(directory.receive(image, SnapshotFormat::sqlite).has_value());
      directory.begin_behind_state(data);
    }
    is_done = run_unless_killed(
        nth, [] {}, [&] { (void)directory.open(); });
    check_new_state(directory);
  }
  CHECK(nth > 10);
}
