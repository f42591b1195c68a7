#include "server/wal/wal.h"

#include <atomic>
#include <future>
#include <mutex>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "common/ensure.h"
#include "common/fs/durable.h"
#include "common/sys/thread_priority.h"
#include "common/sys/worker_thread.h"
#include "server/wal/directory.h"
#include "server/wal/entry_reader.h"
#include "server/wal/recover.h"
#include "server/wal/unsynced_disk.h"
#include "server/wal/writer.h"

namespace quorate::wal {
namespace {

// A group takes no more batches once it has this size, because the batches in it are waiting.
constexpr std::size_t kGroupBytesMax = std::size_t{4} << 20;

// Seconds with few bytes written after which a WAL counts as quiet.
constexpr int kQuietTicks = 5;
// A WAL that has shrunk must fill new files with zeros when it grows again, and clients wait for
// that. If writes resume within this many seconds, the load comes in bursts. The WAL then keeps its
// files until a pause lasts this long.
constexpr int kBurstPauseTicksMax = 30;

// After a write slower than kQuickWriteMax, the main thread does not write for kCautionTime. A slow
// write would delay all other work on that thread.
constexpr std::chrono::milliseconds kQuickWriteMax{5};
constexpr std::chrono::seconds kCautionTime{10};

struct Unit {
  raft::Persist batch;
  Callback<void(const WriteStats&)> durable;
};

std::size_t payload_bytes(const raft::Persist& batch) {
  std::size_t total = 0;
  for (const auto& entry : batch.entries) total += entry.data.size();
  return total;
}

}  // namespace

// Thread: the thread that holds `writing`, unless a member's comment says otherwise.
struct Wal::State : std::enable_shared_from_this<Wal::State> {
  State(const Surroundings& given, const Options& chosen)
      : around{given},
        options{chosen},
        unsynced{given.disk},
        disk{chosen.sync == Sync::off ? static_cast<Disk&>(unsynced) : given.disk} {}

  Surroundings around;
  Options options;
  UnsyncedDisk unsynced;
  Disk& disk;
  std::unique_ptr<DiskLock> lock;
  std::mutex
      writing;  // held by the wal thread, or by the main thread while it writes a batch itself
  std::optional<Writer> writer;
  std::vector<std::unique_ptr<Unit>> waiting;  // the replica bounds their bytes
  bool flush_is_posted = false;
  bool prepare_is_posted = false;
  bool recycle_is_posted = false;
  bool has_failed = false;
  bool is_closing = false;
  std::uint64_t bytes_written = 0;  // since the last tick
  int quiet_ticks = 0;
  bool expects_burst = false;
  Clock::Steady cautious_until;
  // Read by the main thread.
  std::atomic<bool> is_out_of_space{false};  // the disk is full; the next tick retries
  std::atomic<std::uint64_t> disk_bytes{0};
  std::atomic<std::uint64_t> appends_done{0};
  std::uint64_t appends_asked = 0;         // main thread only
  EntryReader reader{disk, options.dir};   // the reading thread's
  std::shared_future<const Pulse*> pulse;  // of own_thread
  // Last: their destructors stop the threads before the other members are destroyed.
  std::unique_ptr<WorkerThread> reading_thread;  // begins with the first fetch
  std::unique_ptr<WorkerThread> own_thread;

  void start(Writer::Start from) { writer.emplace(disk, around.clock, options, std::move(from)); }

  // Call when the WAL is open. From now on the writer belongs to the wal thread.
  void run() {
    disk_bytes = writer->disk_bytes();
    if (around.worker != nullptr) return;
    own_thread = std::make_unique<WorkerThread>("wal");
    own_thread->post(make_this_thread_interactive);  // clients wait for it
    std::packaged_task<const Pulse*()> find_pulse{[] { return &Pulse::of_this_thread(); }};
    pulse = find_pulse.get_future();
    own_thread->post(std::move(find_pulse));
    around.worker = own_thread.get();
  }

  // Posts work to the wal thread. Thread: any thread.
  template <typename Work>
  void post(Work work) {
    around.worker->post([self = shared_from_this(), work = std::move(work)]() mutable {
      const std::lock_guard held{self->writing};
      work(*self);
    });
  }

  template <void (State::*method)()>
  void post() {
    post([](State& self) { (self.*method)(); });
  }

  // Writes on the main thread. Requires: no earlier append is under way. Returns false if the wal
  // thread must write the batch instead.
  bool write_here(std::unique_ptr<Unit>& unit) {
    const std::unique_lock held{writing, std::try_to_lock};
    if (!held || has_failed || is_out_of_space || around.clock.now() < cautious_until) return false;
    const raft::Persist* const batch = &unit->batch;
    if (!writer->has_capacity({&batch, 1})) return false;
    waiting.push_back(std::move(unit));
    write_group();
    if (!has_failed) keep_one_preallocated();
    return true;
  }

  void take(std::unique_ptr<Unit> unit) {
    waiting.push_back(std::move(unit));
    if (!std::exchange(flush_is_posted, true)) post<&State::flush>();
  }

  // Runs after all tasks posted before it, so it finds every batch that arrived during the last
  // write.
  void flush() {
    flush_is_posted = false;
    write_group();
    if (is_closing || has_failed || is_out_of_space) return;
    if (!waiting.empty() && !std::exchange(flush_is_posted, true)) post<&State::flush>();
    keep_one_preallocated();
  }

  std::vector<std::unique_ptr<Unit>> take_group() {
    std::size_t count = 0;
    std::size_t bytes = 0;
    while (count < waiting.size() && bytes < kGroupBytesMax) {
      bytes += payload_bytes(waiting[count++]->batch);
    }
    const auto end = waiting.begin() + static_cast<std::ptrdiff_t>(count);
    std::vector<std::unique_ptr<Unit>> group{std::make_move_iterator(waiting.begin()),
                                             std::make_move_iterator(end)};
    waiting.erase(waiting.begin(), end);
    return group;
  }

  void write_group() {
    if (waiting.empty() || has_failed) return;
    auto group = take_group();
    std::vector<const raft::Persist*> batches;
    batches.reserve(group.size());
    for (const auto& unit : group) batches.push_back(&unit->batch);
    Status space = writer->make_space(batches);
    if (is_disk_full(space) && !is_out_of_space && around.free_space()) {
      space = writer->make_space(batches);
    }
    if (!space) {
      if (!is_disk_full(space)) return fail(space.error());
      disk_bytes = writer->disk_bytes();
      return put_back(std::move(group), space.error());
    }
    if (is_out_of_space.exchange(false)) around.log.info("the WAL has disk space again");
    const auto stats = writer->write(batches);
    if (!stats) return fail(stats.error());
    if (stats->write_time + stats->sync_time > kQuickWriteMax) {
      cautious_until = around.clock.now() + kCautionTime;
    }
    disk_bytes = writer->disk_bytes();
    bytes_written += stats->bytes;
    appends_done += group.size();
    complete(group, *stats);
  }

  void put_back(std::vector<std::unique_ptr<Unit>> group, const Error& error) {
    if (!is_out_of_space.exchange(true)) {
      around.log.error("no disk space for the WAL; writes wait until space is freed",
                       {{"error", error.message}});
    }
    waiting.insert(waiting.begin(), std::make_move_iterator(group.begin()),
                   std::make_move_iterator(group.end()));
  }

  void complete(const std::vector<std::unique_ptr<Unit>>& group, const WriteStats& stats) {
    std::vector<Callback<void(const WriteStats&)>> durable;
    durable.reserve(group.size());
    for (const auto& unit : group) durable.push_back(std::move(unit->durable));
    around.executor.post([durable = std::move(durable), cost = WriteStats{stats}]() mutable {
      for (auto& tell : durable) tell(std::exchange(cost, {}));
    });
  }

  // Without a thread of its own, the WAL reads where it writes.
  void post_read(Callback<void()> work) {
    if (own_thread == nullptr) return work();
    if (reading_thread == nullptr) reading_thread = std::make_unique<WorkerThread>("wal-read");
    reading_thread->post(std::move(work));
  }

  void fetch(const raft::Fetch& wanted, Callback<void(Result<std::vector<raft::Entry>>)> done) {
    if (is_closing || has_failed) return;
    post_read([this, wanted, sequence = writer->first_segment_with(wanted.first),
               done = std::move(done)]() mutable {
      around.executor.post([entries = reader.read(wanted, sequence),
                            done = std::move(done)]() mutable { done(std::move(entries)); });
    });
  }

  void tick() {
    if (is_closing || has_failed) return;
    writer->tick();
    const Status synced = writer->sync_directory();
    if (!synced && !is_disk_full(synced)) return fail(synced.error());
    recycle_what_is_useless();
    if (reading_thread != nullptr) post_read([this] { reader.tick(); });
    if (is_out_of_space && !std::exchange(flush_is_posted, true)) post<&State::flush>();
    if (writer->exceeds_limit()) return shrink();
    const bool is_quiet = std::exchange(bytes_written, 0) < options.segment_bytes_first / 10;
    quiet_ticks = is_quiet ? quiet_ticks + 1 : 0;
    if (quiet_ticks >= kBurstPauseTicksMax) expects_burst = false;
    if (quiet_ticks < kQuietTicks || expects_burst || !writer->has_space_to_give()) return;
    shrink();
    expects_burst = !writer->has_space_to_give();
  }

  void limit_segments(std::uint64_t bytes_max) {
    if (is_closing || has_failed) return;
    writer->limit_segments(bytes_max);
    if (writer->exceeds_limit()) shrink();
  }

  void shrink() {
    if (auto shrunk = writer->shrink(); !shrunk) return fail(shrunk.error());
    disk_bytes = writer->disk_bytes();
    recycle_what_is_useless();
  }

  void release(Index index) {
    if (has_failed) return;
    writer->release(index);
    recycle_what_is_useless();
  }

  template <class T>
  void report(Callback<void(T)> done, T result) {
    disk_bytes = writer->disk_bytes();
    around.executor.post([done = std::move(done), result = std::move(result)]() mutable {
      done(std::move(result));
    });
  }

  void seal(Callback<void(Result<Index>)> done) {
    if (is_closing || has_failed) return;
    Result<Index> last = writer->seal();
    if (!last && !is_disk_full(last.error())) return fail(last.error());
    report(std::move(done), std::move(last));
  }

  void erase_sealed(Callback<void(Status)> done) {
    if (is_closing || has_failed) return;
    Status released = writer->release_sealed();
    if (released) return remove_sealed(std::move(done));
    if (!is_disk_full(released)) return fail(released.error());
    report(std::move(done), std::move(released));
  }

  // Removes one segment at a time, so that groups can be written in between.
  void remove_sealed(Callback<void(Status)> done) {
    if (is_closing || has_failed) return;
    if (!writer->has_useless_segment()) return report(std::move(done), writer->check_erased());
    if (auto recycled = writer->recycle_oldest(); !recycled) return fail(recycled.error());
    post([done = std::move(done)](State& self) mutable { self.remove_sealed(std::move(done)); });
  }

  void recycle_what_is_useless() {
    if (!writer->has_useless_segment() || std::exchange(recycle_is_posted, true)) return;
    post<&State::recycle_oldest>();
  }

  // Recycles one segment at a time, so that groups can be written in between.
  void recycle_oldest() {
    recycle_is_posted = false;
    if (is_closing || has_failed || !writer->has_useless_segment()) return;
    if (auto recycled = writer->recycle_oldest(); !recycled) return fail(recycled.error());
    // Shrinking needs a little space. On a full disk, the backend soon takes what was just freed.
    if (writer->exceeds_limit()) return shrink();
    disk_bytes = writer->disk_bytes();
    recycle_what_is_useless();
  }

  void keep_one_preallocated() {
    if (!writer->wants_preallocation() || std::exchange(prepare_is_posted, true)) return;
    post<&State::preallocate>();
  }

  // Writes one slice at a time, so that groups can be written in between.
  void preallocate() {
    prepare_is_posted = false;
    if (is_closing || has_failed) return;
    if (auto prepared = writer->preallocate(); !prepared) {
      around.log.warn("failed to prepare the next WAL segment; will retry when it is needed",
                      {{"error", prepared.error().message}});
    }
    disk_bytes = writer->disk_bytes();
    keep_one_preallocated();
  }

  void fail(const Error& error) {
    has_failed = true;
    around.stop("failed to write the WAL, so its state on disk is unknown: " + error.message);
  }

  // Writes all waiting batches, if the disk has space. Nothing is posted afterwards.
  void close() {
    is_out_of_space = false;
    while (!waiting.empty() && !has_failed && !is_out_of_space) write_group();
    is_closing = true;
  }
};

namespace {

// Removes the preallocated files of a deleted WAL: their stamps would be newer than the new WAL's.
Status prepare_directory(Disk& disk, const std::filesystem::path& dir) {
  auto directory = read_directory(disk, dir);
  if (!directory) return directory.error();
  if (!directory->segments.empty()) {
    return Error{Code::already_exists, "there is a WAL in " + dir.string()};
  }
  for (const auto& preallocated : directory->preallocator) {
    if (auto removed = disk.remove(dir / preallocated_name(preallocated.slot)); !removed)
      return removed;
  }
  return directory->kept.empty() ? Status{} : remove_kept(disk, dir);
}

}  // namespace

Wal::Wal(std::shared_ptr<State> state) : state_{std::move(state)} {}

bool Wal::exists(Disk& disk, const std::filesystem::path& dir) {
  const auto directory = read_directory(disk, dir);
  if (!directory) return directory.error().code != Code::not_found;
  return !directory->segments.empty();
}

Result<std::unique_ptr<Wal>> Wal::create(const Surroundings& around, const Options& options,
                                         const Identity& identity) {
  auto state = std::make_shared<State>(around, options);
  auto& disk = state->disk;
  if (auto made = disk.make_dir(options.dir); !made) return made.error();
  if (auto synced = disk.sync_dir(parent_of(options.dir)); !synced) return synced.error();
  auto lock = disk.lock(lock_path(options.dir));
  if (!lock) return lock.error();
  state->lock = std::move(*lock);
  if (auto ready = prepare_directory(disk, options.dir); !ready) return ready.error();
  Writer::Start start;
  start.identity = identity;
  state->start(std::move(start));
  if (auto begun = state->writer->begin_segment(); !begun) return begun.error();
  state->run();
  return std::unique_ptr<Wal>{new Wal{std::move(state)}};
}

Result<Wal::Opened> Wal::open(const Surroundings& around, const Options& options) {
  auto state = std::make_shared<State>(around, options);
  // Check before locking: the lock would create a file in a directory that may hold no WAL.
  const auto directory = read_directory(state->disk, options.dir);
  if (!directory) return directory.error();
  if (directory->segments.empty()) {
    return Error{Code::not_found, "there is no WAL in " + options.dir.string()};
  }
  auto lock = state->disk.lock(lock_path(options.dir));
  if (!lock) return lock.error();
  state->lock = std::move(*lock);
  if (!directory->kept.empty()) {
    if (auto removed = remove_kept(state->disk, options.dir); !removed) return removed.error();
  }
  auto recovered = recover(state->disk, options.dir);
  if (!recovered) return recovered.error();
  state->start(std::move(recovered->start));
  state->run();
  return Opened{.wal = std::unique_ptr<Wal>{new Wal{std::move(state)}},
                .contents = std::move(recovered->contents)};
}

Wal::~Wal() {
  if (state_->own_thread == nullptr) return;
  std::promise<void> closed;
  state_->own_thread->post([&] {
    state_->close();
    closed.set_value();
  });
  closed.get_future().wait();
  state_->own_thread->stop();
  state_->reading_thread.reset();
}

void Wal::append(raft::Persist batch, Callback<void(const WriteStats&)> durable, WrittenBy by) {
  thread_checker_.check();
  const bool is_alone = state_->appends_asked++ == state_->appends_done;
  auto unit = std::make_unique<Unit>(Unit{std::move(batch), std::move(durable)});
  if (by == WrittenBy::caller && is_alone && state_->write_here(unit)) return;
  state_->post([unit = std::move(unit)](State& state) mutable { state.take(std::move(unit)); });
}

void Wal::release(Index index) {
  thread_checker_.check();
  state_->post([index](State& state) { state.release(index); });
}

void Wal::seal(Callback<void(Result<Index>)> done) {
  thread_checker_.check();
  state_->post([done = std::move(done)](State& state) mutable { state.seal(std::move(done)); });
}

void Wal::erase_sealed(Callback<void(Status)> done) {
  thread_checker_.check();
  state_->post(
      [done = std::move(done)](State& state) mutable { state.erase_sealed(std::move(done)); });
}

void Wal::keep_after(std::optional<Index> index) {
  thread_checker_.check();
  state_->post([index](State& state) {
    state.writer->keep_after(index);
    if (!state.has_failed) state.recycle_what_is_useless();
  });
}

void Wal::fetch(const raft::Fetch& fetch, Callback<void(Result<std::vector<raft::Entry>>)> done) {
  thread_checker_.check();
  state_->post([fetch, done = std::move(done)](State& state) mutable {
    state.fetch(fetch, std::move(done));
  });
}

void Wal::limit_segments(std::uint64_t bytes_max) {
  thread_checker_.check();
  state_->post([bytes_max](State& state) { state.limit_segments(bytes_max); });
}

void Wal::tick() {
  thread_checker_.check();
  state_->post([](State& state) { state.tick(); });
}

std::uint64_t Wal::disk_bytes() const {
  thread_checker_.check();
  return state_->disk_bytes;
}

bool Wal::is_out_of_space() const {
  return state_->is_out_of_space;
}

const Pulse& Wal::pulse() const {
  ENSURE(state_->pulse.valid());
  return *state_->pulse.get();
}

void Wal::dump(std::ostream& out) const {
  thread_checker_.check();
  out << "wal dir=" << state_->options.dir.string() << " appends=" << state_->appends_asked
      << " done=" << state_->appends_done << " disk_bytes=" << state_->disk_bytes << "\n";
}

}  // namespace quorate::wal
