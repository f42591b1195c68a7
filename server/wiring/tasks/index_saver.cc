#include "server/wiring/tasks/index_saver.h"

#include <utility>

#include "common/ensure.h"
#include "common/fs/held_directory.h"
#include "server/runtime/part_settings.h"

namespace quorate {
namespace {

// A start reads this many rows or bytes in about a second. The limits grow with the index, so that
// saving takes a small part of the time and of the disk's writes.
constexpr std::int64_t kLaterRowsMax = 1'000'000;
constexpr std::uint64_t kLaterBytesMax = std::uint64_t{256} << 20;
constexpr std::chrono::minutes kSaveRetryAfter{1};

}  // namespace

IndexSaver::IndexSaver(Runtime& runtime, replica::Replica& replica)
    : runtime_{runtime},
      replica_{replica},
      layout_{data_layout(runtime.config.member)},
      may_have_file_{held::exists(layout_.index)} {}

IndexSaver::Point IndexSaver::now() const {
  return {replica_.store().last_row(), replica_.store().revision(), replica_.counters().put_bytes,
          replica_.store().index().memory_bytes()};
}

// ---- When

void IndexSaver::tick() {
  if (save_ || replica_.is_compacting()) return;
  if (is_due()) return begin();
  if (may_have_file_ && !replica_.is_backend_large()) discard();
}

bool IndexSaver::is_due() const {
  if (!replica_.is_backend_large() || replica_.is_installing_snapshot()) return false;
  if (runtime_.clock.now() < retry_at_) return false;
  if (!saved_ || has_shrunk_since(*saved_)) return true;
  const mvcc::KeyIndex& index = replica_.store().index();
  const Point point = now();
  return point.row.value() - saved_->row.value() > kLaterRowsMax + index.live_keys() / 8 ||
         point.put_bytes - saved_->put_bytes > kLaterBytesMax + 2 * index.memory_bytes();
}

// A start loads the whole file into memory, and only then repeats the compactions since the save.
// A steady load halves the index with each compaction, which is not worth another save.
bool IndexSaver::has_shrunk_since(const Point& saved) const {
  return now().index_bytes < saved.index_bytes / 4;
}

void IndexSaver::before_compaction(Revision at, Callback<void()> go_on) {
  ENSURE(!waiting_);
  waiting_at_ = at;
  waiting_ = std::move(go_on);
  if (!save_) continue_compaction();
}

void IndexSaver::continue_compaction() {
  if (!waiting_) return;
  if (saved_ && saved_->revision < waiting_at_) saved_.reset();
  if (!saved_ && is_due()) return begin();
  compacted_ = waiting_at_;
  std::exchange(waiting_, nullptr)();
}

void IndexSaver::replaced() {
  ENSURE(!waiting_);
  compacted_ = {};
  end();
  discard();
}

void IndexSaver::discard() {
  saved_.reset();
  may_have_file_ = false;
  worker().post([this] { remove(); });
}

// ---- How

void IndexSaver::begin() {
  may_have_file_ = true;
  save_.emplace(Save{now(), {replica_.state(), compacted_}});
  // The head has the same row as the point only in this turn.
  work(
      [this, bytes = replica_.store().index().memory_bytes(), head = save_->encoder.next_slice()] {
        return writer_.emplace(disk_, layout_, bytes).append(head);
      },
      &IndexSaver::write_slice);
}

// A start cannot use the file before the backend has all rows that the file names.
void IndexSaver::write_slice() {
  datadir::IndexEncoder& encoder = save_.value().encoder;
  if (!encoder.is_done()) {
    return work([this, slice = encoder.next_slice()] { return writer_.value().append(slice); },
                &IndexSaver::write_slice);
  }
  replica_.reads().between_writes([this, save = saves_] {
    replica_.when_written([this, save] {
      if (save == saves_) finish();
    });
  });
}

void IndexSaver::finish() {
  work([this] { return writer_.value().finish(); }, &IndexSaver::saved);
}

void IndexSaver::saved() {
  saved_ = save_.value().point;
  runtime_.log.debug("saved the index");
  end();
}

template <class Work>
void IndexSaver::work(Work work, void (IndexSaver::*then)()) {
  worker().post([this, work = std::move(work), then, save = saves_] {
    runtime_.loop.post([this, status = work(), then, save] {
      if (save != saves_) return;
      if (status) return (this->*then)();
      runtime_.log.warn("failed to save the index; the next start may have to read all rows",
                        {{"error", status.error().message}});
      retry_at_ = runtime_.clock.now() + kSaveRetryAfter;
      end();
    });
  });
}

void IndexSaver::end() {
  ++saves_;
  save_.reset();
  worker().post([this] { writer_.reset(); });
  continue_compaction();
}

WorkerThread& IndexSaver::worker() {
  return worker_ ? *worker_ : worker_.emplace("save-index");
}

// ---- The stop

void IndexSaver::close() {
  worker_.reset();
  writer_.reset();
}

// During a compaction or a staged write, the backend has other rows than the index. The former file
// still fits then.
void IndexSaver::save_at_stop() {
  if (!replica_.is_backend_large()) return remove();
  if (replica_.is_compacting() || replica_.store().is_writing()) return;
  if (saved_ && saved_->row == now().row && !has_shrunk_since(*saved_)) return;
  const Clock::Steady begun = runtime_.clock.now();
  datadir::IndexEncoder encoder{replica_.state(), compacted_};
  datadir::IndexWriter writer{disk_, layout_, replica_.store().index().memory_bytes()};
  Status status;
  while (status && !encoder.is_done()) status = writer.append(encoder.next_slice());
  if (status) status = writer.finish();
  if (status) return runtime_.log.info("saved the index", {{"took", runtime_.clock.now() - begun}});
  runtime_.log.warn("failed to save the index; the next start may have to read all rows",
                    {{"error", status.error().message}});
}

}  // namespace quorate
