// The server's backend has threads of its own. Each call here waits for their result, so a seed
// still repeats its run exactly.
#include <atomic>
#include <condition_variable>
#include <deque>
#include <filesystem>
#include <limits>
#include <mutex>
#include <optional>
#include <utility>

#include "server/backend/snapshot/replace_backend.h"
#include "server/backend/snapshot/snapshot_source.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/datadir/backend_facts.h"
#include "server/datadir/open/data_dir.h"
#include "server/datadir/open/snapshot_loader.h"
#include "server/datadir/snapshot/snapshot_receiver.h"
#include "server/mvcc/key_value.h"
#include "server/replica/apply/conf_state_json.h"
#include "tests/sim/failure.h"
#include "tests/sim/storage/storage.h"
#include "tests/unit/common/temp_dir.h"

namespace quorate::sim {
namespace {

namespace fs = std::filesystem;

// So little that the mapped file changes many times in a run.
constexpr std::size_t kCheckpointBytes = 100 << 10;
constexpr ClusterId kCluster{1};

class WaitingExecutor final : public Executor {
 public:
  void post(Callback<void()> work) override {
    const std::lock_guard lock{mutex_};
    queue_.push_back(std::move(work));
    posted_.notify_one();
  }

  // Gives `start` a callback, and runs what is posted until that callback has its value.
  template <class Value, class Start>
  Value await(Start start) {
    std::optional<Value> value;
    start([&value](Value given) { value.emplace(std::move(given)); });
    while (!value) take()();
    return std::move(*value);
  }

  void discard() { queue_.clear(); }  // requires: no other thread is left

 private:
  Callback<void()> take() {
    std::unique_lock lock{mutex_};
    posted_.wait(lock, [this] { return !queue_.empty(); });
    Callback<void()> work = std::move(queue_.front());
    queue_.pop_front();
    return work;
  }

  std::mutex mutex_;  // guards the queue, which the backend's threads fill
  std::condition_variable posted_;
  std::deque<Callback<void()>> queue_;
};

void claim_done(const Status& status) {
  if (!status) throw Failure{"the backend works: " + status.error().message};
}

template <class Value>
Value value_of(Result<Value> result) {
  if (!result) claim_done(result.error());
  return std::move(*result);
}

std::string encoded(const mvcc::Row& row) {
  std::string bytes;
  mvcc::append_key_value(1, row, mvcc::Values::with, bytes);
  return bytes;
}

class SqliteStorage final : public Storage {
 public:
  SqliteStorage() { fs::create_directories(layout_.member); }

  void open(Index log_start, Term its_term) override {
    const fs::path received = datadir::received_backend(layout_, log_start, its_term);
    const bool has_received = fs::exists(received);
    if (has_received) backend::replace_backend(received, layout_.backend);
    datadir::remove_all_received(layout_);
    backend_.emplace(
        backend::Options{
            .path = layout_.backend, .syncs = false, .checkpoint_bytes = kCheckpointBytes},
        executor_, Log{});
    loader_.emplace(layout_, kCluster, *backend_, executor_);
    mirror(backend_->load());
    if (has_received) checkpoint();
  }

  void close() override {
    loader_.reset();
    backend_.reset();
    executor_.discard();
  }

  void checkpoint() override {
    fs::remove(durable_);
    backend::Database{layout_.backend, backend::Database::Access::read}.copy_to(durable_);
    durable_image_ = image_;
  }

  void cut_power() override {
    for (const char* end : {"", "-wal", "-shm"}) fs::remove(layout_.backend.string() + end);
    if (fs::exists(durable_)) fs::copy_file(durable_, layout_.backend);
    image_ = durable_image_;
  }

  const Image& image() const override { return image_; }
  replica::Restored state() override { return datadir::restored_of(backend_->load(), *backend_); }

  void write(replica::BackendBatch batch) override {
    image_.write({batch.rows, batch.changes, {}, batch.applied, batch.term});
    executor_.await<replica::BackendWritten>([&](auto done) {
      backend_->write(std::move(batch), done);
      // The batch may wait for a tick, and this backend gets none. Any other work ends that wait.
      static_cast<void>(backend_->size());
    });
  }

  void drop(const std::vector<RowNumber>& rows) override {
    image_.drop(rows);
    mvcc::RowSet set;
    for (const RowNumber row : rows) set.add(row);
    executor_.await<replica::BackendWritten>(
        [&](auto done) { backend_->drop(std::move(set), done); });
  }

  // Which rows the mapped file serves depends on the backend's threads, but the result does not.
  std::vector<mvcc::RowPtr> read(const std::vector<RowNumber>& numbers) override {
    std::vector<mvcc::RowPtr> mapped(numbers.size());
    backend_->read_resident(numbers, mapped, std::numeric_limits<std::int32_t>::max());
    auto rows = value_of(executor_.await<Rows>([&](auto done) { backend_->read(numbers, done); }));
    for (std::size_t i = 0; i < rows.size(); ++i) {
      claim(!mapped[i] || encoded(*mapped[i]) == encoded(*rows[i]),
            "the mapped file has the same rows as SQLite");
    }
    return rows;
  }
  std::vector<mvcc::RowPtr> scan(const replica::HistoryPart& part) override {
    return value_of(executor_.await<Rows>([&](auto done) { backend_->scan(part, done); }));
  }
  RowNumber locate(Revision main) override {
    return value_of(
        executor_.await<Result<RowNumber>>([&](auto done) { backend_->locate(main, done); }));
  }

  SnapshotPtr make_snapshot(replica::SnapshotFormat form) override {
    backend::SnapshotSource copy{layout_.backend, form, executor_};
    claim_done(executor_.await<Status>([&](auto done) { copy.begin(done); }));
    const backend::SnapshotMeta& place = copy.meta();
    const auto conf = value_of(replica::parse_conf_state(place.conf_state));
    Snapshot snapshot{{place.applied, place.term, conf}, form, {}, {}, copy.document()};
    while (snapshot.bytes.size() < copy.bytes()) {
      snapshot.bytes +=
          value_of(executor_.await<Result<std::string>>([&](auto done) { copy.next(done); }));
    }
    return std::make_shared<const Snapshot>(std::move(snapshot));
  }

  void receive(SnapshotPtr snapshot) override {
    const std::atomic<bool> is_cancelled = false;
    datadir::SnapshotReceiver receiver{layout_, snapshot->meta, snapshot->form, snapshot->document,
                                       is_cancelled};
    claim_done(receiver.append(snapshot->bytes));
    claim_done(receiver.finish());
  }

  replica::Restored install(const raft::SnapshotMeta& snapshot) override {
    replica::Restored restored = value_of(executor_.await<Result<replica::Restored>>(
        [&](auto done) { loader_->load(snapshot, done); }));
    claim(datadir::cluster_of_backend(layout_.backend) == kCluster,
          "an installed snapshot names its cluster");
    mirror({restored.buckets, restored.applied, restored.term, restored.times});
    checkpoint();
    return restored;
  }

 private:
  using Rows = Result<std::vector<mvcc::RowPtr>>;

  void mirror(const backend::Loaded& loaded) {
    constexpr std::size_t kAll = std::numeric_limits<std::int32_t>::max();
    image_ = {};
    image_.write({{}, loaded.buckets, {}, loaded.applied, loaded.term});
    for (mvcc::RowPtr& row : scan({RowNumber{}, RowNumber{kAll}, kAll, kAll})) {
      const RowNumber number = row->number();
      image_.rows.emplace(number, std::move(row));
    }
  }

  TempDir dir_;
  datadir::Layout layout_{dir_.path(), {}};
  fs::path durable_ = dir_.path() / "durable.db";  // the backend's file at the last checkpoint
  Image image_;
  Image durable_image_;
  WaitingExecutor executor_;
  std::optional<backend::Backend> backend_;
  std::optional<datadir::SnapshotLoader> loader_;
};

}  // namespace

std::unique_ptr<Storage> make_sqlite_storage() {
  return std::make_unique<SqliteStorage>();
}

}  // namespace quorate::sim
