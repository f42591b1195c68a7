#include "server/backend/snapshot/snapshot_spool.h"

#include <filesystem>
#include <utility>

#include "common/sys/thread_priority.h"
#include "server/backend/snapshot/etcd_snapshot.h"

namespace quorate::backend {
namespace {

using std::chrono::steady_clock;

// Smaller chunks cost more wake-ups, and larger ones more memory in the outlet's queue.
constexpr std::size_t kChunkBytes = 128 * 1024;

class DisposedSpool final : public replica::SnapshotStream {
 public:
  DisposedSpool(std::unique_ptr<SnapshotSpool> spool, Disposer& disposer)
      : spool_{std::move(spool)}, disposer_{disposer} {}
  ~DisposedSpool() override {
    spool_->cancel();
    disposer_.dispose(std::move(spool_));
  }
  void next(Callback<void(Result<Chunk>)> done) override { spool_->next(std::move(done)); }

 private:
  std::unique_ptr<SnapshotSpool> spool_;
  Disposer& disposer_;
};

}  // namespace

std::unique_ptr<replica::SnapshotStream> open_spool(std::string backend_path, Executor& executor,
                                                    Disposer& disposer, SnapshotSpool::Done done) {
  return std::make_unique<DisposedSpool>(
      std::make_unique<SnapshotSpool>(std::move(backend_path), executor, std::move(done)),
      disposer);
}

SnapshotSpool::SnapshotSpool(std::string backend_path, Executor& executor, Done done)
    : backend_path_{std::move(backend_path)},
      executor_{executor},
      done_{std::move(done)},
      outlet_{std::filesystem::path{backend_path_}.parent_path(), executor} {}

SnapshotSpool::~SnapshotSpool() {
  cancel();
  thread_.stop();
}

void SnapshotSpool::cancel() {
  is_dropped_ = true;
  outlet_.close();
}

void SnapshotSpool::next(Callback<void(Result<Chunk>)> done) {
  if (!std::exchange(is_begun_, true)) {
    thread_.post([this] { run(); });
  }
  outlet_.take(std::move(done));
}

void SnapshotSpool::run() {
  make_this_thread_background();
  Status sent = make();
  if (sent) sent = outlet_.finish(kChunkBytes);
  if (sent) return send_end();
  outlet_.push(sent.error());
}

Status SnapshotSpool::make() {
  try {
    EtcdSnapshot snapshot{backend_path_, is_dropped_, EtcdSnapshot::Use::backup};
    auto writer = snapshot.plan();
    if (!writer) return writer.error();
    outlet_.begin(writer->database_bytes());
    for (;;) {
      auto chunk = writer->next(kChunkBytes);
      if (!chunk) return chunk.error();
      if (chunk->empty()) return {};
      hash_.add(*chunk);
      if (Status added = outlet_.add(*std::move(chunk)); !added) return added;
    }
  } catch (const SqliteError& error) {
    return error.as_failed_read();
  }
}

void SnapshotSpool::send_end() {
  const auto digest = hash_.finish();
  Chunk trailer;
  trailer.bytes.assign(reinterpret_cast<const char*>(digest.data()), digest.size());
  const auto took = steady_clock::now() - begun_;
  if (done_) executor_.post([done = done_, took] { done(took); });
  outlet_.push(std::move(trailer));
  outlet_.push(Chunk{});
}

}  // namespace quorate::backend
