#include "server/backend/snapshot/snapshot_source.h"

#include <filesystem>
#include <optional>
#include <utility>

#include "common/ensure.h"
#include "server/backend/snapshot/etcd_snapshot.h"
#include "server/backend/snapshot/sqlite_snapshot.h"

namespace quorate::backend {
namespace {

constexpr std::size_t kCopyChunkBytes = 128 * 1024;

// Converts an SqliteError into an Error.
template <class Work>
auto guarded(Work&& work) -> decltype(work()) {
  try {
    return work();
  } catch (const SqliteError& error) {
    return error.as_failed_read();
  }
}

}  // namespace

// A snapshot in one of the two formats, read chunk by chunk.
class SnapshotSource::Snapshot {
 public:
  virtual ~Snapshot() = default;
  [[nodiscard]] virtual SnapshotMeta meta() = 0;
  [[nodiscard]] virtual std::uint64_t bytes() const = 0;
  [[nodiscard]] virtual Result<std::string> next() = 0;
};

class SnapshotSource::EtcdFile final : public Snapshot {
 public:
  EtcdFile(const std::string& backend_path, const std::atomic<bool>& is_cancelled)
      : snapshot_{backend_path, is_cancelled} {}

  [[nodiscard]] Result<std::string> plan() {
    auto document = snapshot_.document();
    if (!document) return document;
    auto writer = snapshot_.plan();
    if (!writer) return writer.error();
    writer_.emplace(*std::move(writer));
    return document;
  }
  SnapshotMeta meta() override { return snapshot_.meta(); }
  std::uint64_t bytes() const override { return writer_->database_bytes(); }
  Result<std::string> next() override { return writer_->next(kCopyChunkBytes); }

 private:
  EtcdSnapshot snapshot_;
  std::optional<boltfile::FileWriter> writer_;
};

class SnapshotSource::Backend final : public Snapshot {
 public:
  explicit Backend(const std::string& backend_path) : snapshot_{backend_path} {}
  SnapshotMeta meta() override { return snapshot_.meta(); }
  std::uint64_t bytes() const override { return snapshot_.bytes(); }
  Result<std::string> next() override { return snapshot_.next(); }

 private:
  SqliteSnapshot snapshot_;
};

SnapshotSource::SnapshotSource(std::string backend_path, replica::SnapshotFormat format,
                               Executor& executor)
    : backend_path_{std::move(backend_path)},
      format_{format},
      executor_{executor},
      outlet_{std::filesystem::path{backend_path_}.parent_path(), executor} {}

void SnapshotSource::cancel() {
  is_cancelled_ = true;
  outlet_.close();
}

void SnapshotSource::stop() {
  if (std::exchange(is_stopped_, true)) return;
  cancel();
  thread_.stop();
}

void SnapshotSource::begin(Callback<void(Status)> begun) {
  thread_.post([this, begun = std::move(begun)]() mutable { run(std::move(begun)); });
}

void SnapshotSource::next(Callback<void(Result<std::string>)> done) {
  ENSURE(bytes_ > 0);  // begin() has succeeded
  outlet_.take([done = std::move(done)](Result<ChunkOutlet::Chunk> chunk) mutable {
    if (!chunk) return done(chunk.error());
    done(std::move(chunk->bytes));
  });
}

// ---- The thread's side

void SnapshotSource::run(Callback<void(Status)> begun) {
  std::unique_ptr<Snapshot> snapshot;
  const Status opened = guarded([&] { return open(snapshot); });
  executor_.post([opened, begun = std::move(begun)]() mutable { begun(opened); });
  if (!opened) return;
  Status given = guarded([&] { return give(*snapshot); });
  snapshot.reset();  // ends the read transaction
  if (given) given = outlet_.finish(kCopyChunkBytes);
  if (!given) outlet_.push(given.error());
}

Status SnapshotSource::open(std::unique_ptr<Snapshot>& snapshot) {
  if (format_ == replica::SnapshotFormat::sqlite) {
    snapshot = std::make_unique<Backend>(backend_path_);
  } else {
    auto file = std::make_unique<EtcdFile>(backend_path_, is_cancelled_);
    auto document = file->plan();
    if (!document) return document.error();
    document_ = *std::move(document);
    snapshot = std::move(file);
  }
  meta_ = snapshot->meta();
  bytes_ = snapshot->bytes();
  return {};
}

Status SnapshotSource::give(Snapshot& snapshot) {
  outlet_.begin(snapshot.bytes());
  for (std::uint64_t given = 0; given < snapshot.bytes();) {
    auto chunk = snapshot.next();
    if (!chunk) return chunk.error();
    if (chunk->empty()) return Error{Code::data_loss, "the copy of the backend is truncated"};
    given += chunk->size();
    if (const Status added = outlet_.add(*std::move(chunk)); !added) return added;
  }
  return {};
}

}  // namespace quorate::backend
