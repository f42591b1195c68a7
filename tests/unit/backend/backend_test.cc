#include "server/backend/backend.h"

#include <deque>
#include <optional>
#include <thread>

#include <doctest/doctest.h>

#include "common/sys/event_loop.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;
using replica::BackendWritten;

namespace {

using RowsResult = Result<std::vector<mvcc::RowPtr>>;

// A backend that runs its callbacks on the test's thread.
struct Fixture {
  explicit Fixture(Options options) : file{options, loop, Log{}} { (void)file.load(); }
  explicit Fixture(const TempDir& dir) : Fixture{options_for(dir.file("table.db"))} {}

  void wait_for(const std::function<bool()>& done) {
    REQUIRE(loop.run_until(done, std::chrono::steady_clock::now() + std::chrono::seconds{20}));
  }
  BackendWritten write(const std::vector<mvcc::RowPtr>& rows, std::uint64_t applied) {
    std::optional<BackendWritten> written;
    file.write(batch_of(rows, applied), [&](const BackendWritten& state) { written = state; });
    wait_for([&] { return written.has_value(); });
    return *written;
  }
  RowsResult read(std::vector<RowNumber> numbers) {
    std::optional<RowsResult> result;
    file.read(std::move(numbers), [&](RowsResult rows) { result.emplace(std::move(rows)); });
    wait_for([&] { return result.has_value(); });
    return std::move(*result);
  }

  EventLoop loop;
  Backend file;
};

}  // namespace

TEST_CASE("every reader sees rows once the backend reports them as written") {
  const TempDir dir;
  auto options = options_for(dir.file("table.db"));
  options.readers = 3;
  Fixture f{options};
  for (std::int64_t number = 1; number <= 6; ++number) {
    const std::vector rows{put_row(number, "k", std::to_string(number))};
    CHECK(f.write(rows, static_cast<std::uint64_t>(number)).last_row == RowNumber{number});
    const auto read = f.read({RowNumber{number}});
    REQUIRE(read.has_value());
    CHECK(text_of(*(*read)[0]) == text_of(*rows[0]));
  }
}

TEST_CASE("reading a missing row is an error, and does not end the process") {
  const TempDir dir;
  Fixture f{dir};
  const auto read = f.read({RowNumber{1}});
  REQUIRE_FALSE(read.has_value());
  CHECK(read.error().code == Code::data_loss);
  CHECK(read.error().message.find("row 1 is missing from the backend") != std::string::npos);
}

TEST_CASE("a new table replaces the old one while readers still use the old one") {
  const TempDir dir;
  auto options = options_for(dir.file("table.db"));
  options.readers = 3;
  Fixture f{options};
  (void)f.write({put_row(1, "old", "1")}, 1);
  {
    BackendWriter successor{options_for(dir.file("next.db"))};
    write_rows(successor, 10, 5, 50);
  }
  std::optional<Database> shell;
  SUBCASE("no other program has the backend open") {}
  SUBCASE("another program has the backend open") {
    shell.emplace(dir.file("table.db"), Database::Access::read);
  }
  SUBCASE("another program has opened the backend, but holds no lock yet") {
    shell.emplace(dir.file("table.db"), Database::Access::write);
  }
  std::optional<Loaded> loaded;
  f.file.take_over(dir.file("next.db"), [&](Loaded state) { loaded = std::move(state); });
  f.wait_for([&] { return loaded.has_value(); });
  CHECK(loaded->applied == Index{50});
  // The new file was copied only if another connection had the old file open.
  CHECK(std::filesystem::exists(dir.file("next.db")) == shell.has_value());
  for (int i = 0; i < 6; ++i) {
    const auto read = f.read({RowNumber{10}, RowNumber{14}});
    REQUIRE(read.has_value());
    CHECK((*read)[1]->key() == "key/14");
  }
  CHECK_FALSE(f.read({RowNumber{1}}).has_value());
  CHECK(f.write({put_row(15, "k", "v")}, 51).last_row == RowNumber{15});
  const auto newest = f.read({RowNumber{15}});
  REQUIRE_MESSAGE(newest.has_value(), newest.error().message);
  shell.reset();
  CHECK(Database{dir.file("table.db"), Database::Access::read}.number(
            "SELECT count(*) FROM revisions") == 6);
}

// The reader's data must outlive the reader's thread. Otherwise this test crashes.
TEST_CASE("a table is closed while it is being read") {
  const TempDir dir;
  Fixture f{dir};
  std::vector<mvcc::RowPtr> rows;
  std::vector<RowNumber> numbers;
  for (std::int64_t number = 1; number <= 500; ++number) {
    rows.push_back(put_row(number, "k", "v"));
    numbers.emplace_back(number);
  }
  (void)f.write(rows, 1);
  for (int i = 0; i < 100; ++i) f.file.read(numbers, [](const RowsResult&) {});
}

TEST_CASE("batches are completed in order") {
  const TempDir dir;
  Fixture f{dir};
  std::vector<mvcc::RowPtr> rows;
  std::int64_t responded = 0;
  for (std::int64_t number = 1; number <= 50; ++number) {
    rows.push_back(put_row(number, "k", "v"));
    f.file.write(batch_of({rows.back()}, static_cast<std::uint64_t>(number)),
                 [&, number](const BackendWritten& state) {
                   CHECK(state.last_row >= RowNumber{number});
                   CHECK(++responded == number);
                 });
  }
  f.wait_for([&] { return responded == 50; });
}

TEST_CASE("a compaction deletes faster than large batches add rows") {
  const TempDir dir;
  Fixture f{dir};
  std::uint64_t batches = 0;
  const auto write = [&] {
    std::vector<mvcc::RowPtr> rows;
    const auto first = static_cast<std::int64_t>(batches) * 5000 + 1;
    for (std::int64_t row = first; row < first + 5000; ++row)
      rows.push_back(put_row(row, "k", "v"));
    (void)f.write(rows, ++batches);
  };
  while (batches < 8) write();
  bool is_done = false;
  f.file.drop(set_of(1, 39'999), [&](const BackendWritten&) { is_done = true; });
  while (!is_done) write();
  CHECK(batches < 16);
}

TEST_CASE("a repack gives way to a compaction") {
  const TempDir dir;
  auto options = options_for(dir.file("table.db"));
  options.quota_bytes = 40'000'000;
  Fixture f{options};
  std::vector<mvcc::RowPtr> rows;
  mvcc::RowSet first;
  for (std::int64_t row = 1; row <= 200'001; ++row) {
    rows.push_back(put_row(row, "k", std::string(200, 'v')));
    if (row % 2 == 0) first.add(RowNumber{row});
  }
  (void)f.write(rows, 1);
  const auto has_copy = [&] { return std::filesystem::exists(dir.file("table.db-vacuum")); };
  f.file.drop(std::move(first), [](const BackendWritten&) {});
  f.wait_for(has_copy);
  // Says whether the copy exists throughout.
  const auto compact = [&](std::int64_t from, std::int64_t to) {
    mvcc::RowSet dropped;
    for (std::int64_t row = from; row < to; row += 2) dropped.add(RowNumber{row});
    bool is_done = false;
    bool has_kept_copy = true;
    f.file.drop(std::move(dropped), [&](const BackendWritten&) { is_done = true; });
    f.wait_for([&] {
      has_kept_copy = has_kept_copy && has_copy();
      return is_done;
    });
    return has_kept_copy;
  };
  SUBCASE("it waits if the copy does not have those rows yet, and then goes on") {
    CHECK(compact(140'001, 200'000));
    f.wait_for([&] { return !has_copy(); });
    CHECK(f.file.size().allocated_bytes < 20'000'000);
  }
  SUBCASE("it ends if the copy has many of them") {
    CHECK_FALSE(compact(1, 12'000));
  }
  SUBCASE("so does a requested one, and the request succeeds") {
    std::optional<Status> defragmented;
    f.file.defragment([] { return true; },
                      [&](Status status) { defragmented = std::move(status); });
    CHECK_FALSE(compact(1, 12'000));
    f.wait_for([&] { return defragmented.has_value(); });
    CHECK(defragmented->has_value());
  }
}

TEST_CASE("a trickle of writes becomes durable, and each transaction is reported then") {
  const TempDir dir;
  Fixture f{dir};
  std::uint64_t commits = 0;
  Index durable;
  std::uint64_t reported = 0;
  f.file.on_commit([&](std::chrono::nanoseconds) { ++commits; });
  f.file.on_checkpoint([&](const BackendWritten& state) {
    durable = state.durable;
    reported = commits;
  });
  for (std::uint64_t applied = 1; applied <= 20; ++applied) {
    (void)f.write({put_row(static_cast<std::int64_t>(applied), "k", "v")}, applied);
    f.file.tick();
  }
  CHECK(durable > Index{});
  CHECK(reported == durable.value());
  CHECK(commits == reported);
}

TEST_CASE("in a stream of batches that may wait, each commit has a reason") {
  const TempDir dir;
  std::deque<std::vector<mvcc::RowPtr>> rows;
  std::optional<Fixture> f{std::in_place, dir};
  const auto write = [&](std::size_t bytes, bool may_wait) {
    rows.push_back(
        {put_row(static_cast<std::int64_t>(rows.size()) + 1, "k", std::string(bytes, 'v'))});
    auto batch = batch_of(rows.back(), rows.size());
    batch.may_wait = may_wait;
    f->file.write(std::move(batch), [](const BackendWritten&) {});
  };
  const auto stored = [&] {
    return Database{dir.file("table.db"), Database::Access::read}.number(
        "SELECT count(*) FROM revisions");
  };
  const auto await_stored = [&](std::int64_t count) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{20};
    while (stored() < count && std::chrono::steady_clock::now() < deadline) {
      std::this_thread::yield();
    }
    REQUIRE(stored() == count);
  };
  // The first batches after a pause do not wait.
  for (std::int64_t count = 1; count <= 20; ++count) {
    write(1, true);
    await_stored(count);
  }
  for (int i = 0; i < 50; ++i) {
    write(1, true);
    REQUIRE(stored() == 20);
  }
  SUBCASE("a tick") {
    f->file.tick();
  }
  SUBCASE("a batch that may not wait") {
    write(1, false);
  }
  SUBCASE("many bytes") {
    write(std::size_t{1} << 20, true);
  }
  SUBCASE("a compaction") {
    f->file.drop({}, [](const BackendWritten&) {});
  }
  SUBCASE("the end") {
    f.reset();
  }
  await_stored(static_cast<std::int64_t>(rows.size()));
}

TEST_CASE("large writes become durable at once, and small ones after some idle seconds") {
  const TempDir dir;
  auto options = options_for(dir.file("table.db"));
  options.checkpoint_bytes = 50'000;
  Fixture f{options};
  std::optional<BackendWritten> durable;
  f.file.on_checkpoint([&](const BackendWritten& state) { durable = state; });
  (void)f.write({put_row(1, "k", "v")}, 1);
  CHECK_FALSE(durable.has_value());
  (void)f.write({put_row(2, "k", std::string(60'000, 'v'))}, 2);
  f.wait_for([&] { return durable.has_value(); });
  CHECK(durable->durable == Index{2});

  (void)f.write({put_row(3, "k", "v")}, 3);
  durable.reset();
  f.wait_for([&] {
    f.file.tick();
    return durable.has_value();
  });
  CHECK(durable->durable == Index{3});
}

TEST_CASE("closing writes all queued batches and makes them durable") {
  const TempDir dir;
  const std::vector rows{put_row(1, "k", "v")};
  {
    Fixture f{dir};
    f.file.write(batch_of(rows, 8), [](const BackendWritten&) {});
  }
  std::filesystem::remove(dir.file("table.db-wal"));
  BackendWriter writer{options_for(dir.file("table.db"))};
  CHECK(writer.load().applied == Index{8});
  CHECK(all_rows(writer).size() == 1);
}
