#include "server/wal/writer.h"

#include <algorithm>
#include <array>

#include "common/ensure.h"

namespace quorate::wal {
namespace {

// A quiet WAL's segments and preallocated files are at most this many times as large as the first
// segment.
constexpr std::uint64_t kQuietSegments = 4;
// A larger segment has to be filled with zeros first, and one of the same size can be recycled. So
// segments grow only until one lasts about twice this many seconds. A WAL that counts as quiet
// (wal.cc) is too slow to grow beyond kQuietSegments, where it would shrink and grow by turns.
constexpr int kGrowthTicks = 15;

std::uint64_t round_up(std::uint64_t bytes, std::uint64_t unit) {
  return (bytes + unit - 1) / unit * unit;
}

std::uint64_t round_down_to_page(std::uint64_t bytes) {
  return std::max<std::uint64_t>(bytes / kPageBytes, 1) * kPageBytes;
}

std::uint64_t group_bytes(Writer::Batches batches) {
  std::uint64_t record_bytes = 0;
  for (const auto* batch : batches) record_bytes += encoded_bytes(*batch);
  return group_sectors(record_bytes) * kSectorBytes;
}

}  // namespace

Writer::Writer(Disk& disk, const Clock& clock, const Options& options, Start start)
    : disk_{disk},
      clock_{clock},
      options_{options},
      identity_{start.identity},
      end_{start.end},
      floor_{start.start_index},
      segments_{std::move(start.segments)},
      witness_{std::move(start.witness)},
      preallocator_{disk, options.dir, std::move(start.preallocator)},
      file_{std::move(start.file)},
      offset_{start.offset},
      chain_{start.chain},
      page_{std::move(start.page)} {}

std::uint64_t Writer::largest_segment_bytes() const {
  const std::uint64_t bytes = options_.segment_bytes_max;
  return round_down_to_page(std::min(bytes, limit_bytes_.value_or(bytes)));
}

std::uint64_t Writer::first_segment_bytes() const {
  return std::min(largest_segment_bytes(), round_down_to_page(options_.segment_bytes_first));
}

std::uint64_t Writer::quiet_segment_bytes() const {
  return kQuietSegments * first_segment_bytes();
}

std::uint64_t Writer::next_segment_bytes() const {
  const auto first = first_segment_bytes();
  if (segments_.empty()) return first;
  const auto newest = round_down_to_page(segments_.back().bytes);
  const auto next =
      is_growing_ ? 2 * newest : std::clamp(quiet_segment_bytes(), newest, 2 * newest);
  return std::clamp(next, first, largest_segment_bytes());
}

Status Writer::sync_directory() {
  if (!is_sync_due_) return {};
  if (auto synced = disk_.sync_dir(options_.dir); !synced) return synced;
  is_sync_due_ = false;
  is_newest_durable_ = true;
  return {};
}

Status Writer::sync_after(const Status& changed) {
  if (!changed) return changed;
  is_sync_due_ = true;
  const Status synced = sync_directory();
  return is_disk_full(synced) ? Status{} : synced;
}

Status Writer::begin_segment() {
  const Status begun = begin_segment(next_segment_bytes());
  return begun ? sync_directory() : begun;
}

// A preallocated file becomes a segment when it is renamed, which happens after its head is
// durable. So after a crash the file is either still a preallocated file or a segment without
// entries.
Status Writer::begin_segment(std::uint64_t bytes) {
  const std::uint32_t sequence = segments_.empty() ? 1 : segments_.back().sequence + 1;
  ENSURE(sequence != 0);
  // Otherwise a crash could give a recycled file its old name back, with the new content.
  if (auto synced = sync_directory(); !synced) return synced;
  auto preallocated = preallocator_.take(bytes);
  if (!preallocated) return preallocated.error();

  builder_.begin({});
  encode(Head{.chain = chain_, .identity = identity_, .end = end_}, builder_);
  const auto chain = builder_.seal(sequence, 0);
  ENSURE(builder_.sectors() == 1);
  const auto path = options_.dir / segment_name(sequence);
  Status named = preallocated->file->write(0, builder_.pages());
  if (named) named = preallocated->file->sync();
  if (named) named = disk_.rename(preallocated->path, path);
  if (is_disk_full(named)) {
    if (auto removed = disk_.remove(preallocated->path); !removed) return removed;
  }
  if (!named) return named;
  is_newest_durable_ = false;
  if (auto synced = sync_after(named); !synced) return synced;
  auto file = disk_.open(path, Disk::Access::read_write);  // so that errors show its new name
  // The previous segment must take no more writes now, so even a full disk is fatal.
  if (!file) return Error{Code::unavailable, file.error().message};

  segments_.push_back(
      {.sequence = sequence, .bytes = preallocated->bytes, .last_before = end_.last_index});
  file_ = std::move(*file);
  offset_ = kSectorBytes;
  chain_ = chain;
  growth_ticks_ = kGrowthTicks;
  is_growing_ = false;
  page_ = builder_.last_page();
  return {};
}

void Writer::follow(const raft::Persist& batch) {
  if (batch.snapshot) {
    end_.last_index = batch.snapshot->index;
    end_.last_term = batch.snapshot->term;
    floor_ = batch.snapshot->index;
    witness_.forget();
  }
  if (!batch.entries.empty()) {
    const auto first = batch.entries.front().index;
    ENSURE(first > floor_);
    ENSURE(first <= end_.last_index.next());
    const bool is_appended = first == end_.last_index.next();
    witness_.follow(is_appended ? std::optional{end_.last_term} : std::nullopt, batch.entries);
    end_.last_index = batch.entries.back().index;
    end_.last_term = batch.entries.back().term;
  }
  if (batch.hard_state) end_.hard_state = *batch.hard_state;
}

// A truncated segment may end inside a page. Only its whole pages are used.
bool Writer::has_capacity(Batches batches) const {
  return is_newest_durable_ &&
         offset_ + group_bytes(batches) <= segments_.back().bytes / kPageBytes * kPageBytes;
}

Status Writer::make_space(Batches batches) {
  while (!has_capacity(batches)) {
    const Status made = is_newest_durable_ ? begin_segment_for(batches) : sync_directory();
    if (!made) return made;
  }
  return {};
}

Status Writer::begin_segment_for(Batches batches) {
  if (growth_ticks_ > 0) is_growing_ = true;
  const auto needed =
      std::max(first_segment_bytes(), round_up(kSectorBytes + group_bytes(batches), kPageBytes));
  if (next_segment_bytes() > needed) {
    if (auto begun = begin_segment(next_segment_bytes()); !is_disk_full(begun)) return begun;
  }
  return begin_segment(needed);  // a nearly full disk may still have space for a small segment
}

Result<WriteStats> Writer::write(Batches batches) {
  builder_.begin(page_);
  for (const auto* batch : batches) {
    encode(*batch, builder_);
    follow(*batch);
  }
  chain_ = builder_.seal(segments_.back().sequence, chain_);
  const auto bytes = builder_.sectors() * kSectorBytes;
  ENSURE(offset_ + bytes <= segments_.back().bytes);

  const std::size_t block = file_->block_bytes();
  const std::size_t before = page_.size() % block;
  const auto blocks =
      builder_.pages().substr(page_.size() - before, round_up(before + bytes, block));
  const auto start = clock_.now();
  if (auto written = file_->write(offset_ - before, blocks); !written) {
    return written.error();
  }
  const auto written_at = clock_.now();
  if (auto synced = file_->sync(); !synced) return synced.error();
  const auto synced_at = clock_.now();

  offset_ += bytes;
  if (growth_ticks_ > 0 && is_half_full()) is_growing_ = true;
  preallocator_.note_write(bytes);
  page_ = builder_.last_page();
  return WriteStats{.appends = static_cast<std::uint32_t>(batches.size()),
                    .bytes = bytes,
                    .write_time = written_at - start,
                    .sync_time = synced_at - written_at};
}

void Writer::release(Index index) {
  released_ = std::max(released_, index);
  floor_ = std::max(floor_, std::min(index, end_.last_index));
}

std::uint32_t Writer::first_segment_with(Index index) const {
  for (const Kept& kept : kept_) {
    if (kept.last >= index) return kept.segment.sequence;
  }
  std::size_t at = 0;
  while (at + 1 < segments_.size() && segments_[at + 1].last_before < index) ++at;
  return segments_[at].sequence;
}

bool Writer::has_useless_segment() const {
  if (is_sync_due_) return false;
  if (!kept_.empty() && !is_wanted(kept_.front().last)) return true;
  // A sealed segment may end with overwritten entries, whose indexes the log has yet to reach.
  if (segments_.front().sequence <= sealed_.sequence && sealed_.last <= released_) return true;
  return segments_.size() > 1 && segments_[1].last_before <= released_;
}

Status Writer::recycle_oldest() {
  ENSURE(has_useless_segment());
  const auto recycle = [this](const std::string& name, const Segment& segment) {
    if (segment.sequence <= sealed_.sequence) return sync_after(disk_.remove(options_.dir / name));
    return sync_after(
        preallocator_.recycle(options_.dir / name, segment.bytes, next_segment_bytes()));
  };
  if (!kept_.empty() && !is_wanted(kept_.front().last)) {
    const Segment oldest = kept_.front().segment;
    kept_.pop_front();
    return recycle(kept_name(oldest.sequence), oldest);
  }
  const Segment oldest = segments_.front();
  const Index last = segments_[1].last_before;
  if (!is_wanted(last)) {
    segments_.pop_front();
    return recycle(segment_name(oldest.sequence), oldest);
  }
  const auto renamed = disk_.rename(options_.dir / segment_name(oldest.sequence),
                                    options_.dir / kept_name(oldest.sequence));
  if (is_disk_full(renamed)) {
    kept_after_.reset();  // the next calls free the space, and the follower gets a snapshot
    return {};
  }
  segments_.pop_front();
  kept_.push_back({oldest, last});
  return sync_after(renamed);
}

// A crash at any point leaves a whole WAL: this only begins a segment, whose head has the hard
// state.
Result<Index> Writer::seal() {
  if (auto removed = sync_after(preallocator_.remove_larger(0)); !removed) return removed.error();
  const Sealed sealed{segments_.back().sequence, end_.last_index};
  if (auto begun = begin_small_segment(); !begun) return begun.error();
  sealed_ = sealed;
  return sealed.last;
}

// The batch is atomic, and leaves the same end of the log whether the older segments are there or
// not. So they can go one by one afterwards.
Status Writer::release_sealed() {
  ENSURE(sealed_.sequence != 0);
  if (const auto index = witness_.index(); index && *index <= sealed_.last) {
    const raft::Persist batch = witness_.batch();
    const std::array batches{&batch};
    if (auto space = make_space(batches); !space) return space;
    if (auto written = write(batches); !written) {
      return Error{Code::unavailable, written.error().message};  // fatal on a full disk too
    }
  }
  release(sealed_.last);
  return {};
}

Status Writer::check_erased() const {
  if (is_sync_due_ || segments_.front().sequence <= sealed_.sequence) {
    return Error{Code::resource_exhausted, "the disk is full"};
  }
  if (kept_.empty() || kept_.front().segment.sequence > sealed_.sequence) return {};
  return Error{Code::failed_precondition, "they are kept for a member that lags or is absent"};
}

bool Writer::has_file_above(std::uint64_t bytes) const {
  return segments_.back().bytes > bytes || preallocator_.largest_bytes() > bytes;
}

bool Writer::exceeds_limit() const {
  if (!limit_bytes_ || *limit_bytes_ >= options_.segment_bytes_max) return false;
  return has_file_above(2 * *limit_bytes_) && has_space_to_give();
}

bool Writer::has_space_to_give() const {
  return has_file_above(quiet_segment_bytes());
}

Status Writer::shrink() {
  growth_ticks_ = 0;
  is_growing_ = false;
  const Status removed = sync_after(preallocator_.remove_larger(quiet_segment_bytes()));
  if (!removed) return removed;
  if (segments_.back().bytes <= quiet_segment_bytes()) return {};
  const Status begun = begin_small_segment();
  return is_disk_full(begun) ? Status{} : begun;
}

Status Writer::begin_small_segment() {
  const auto bytes = first_segment_bytes();
  for (bool is_ready = false; !is_ready;) {
    const auto prepared = preallocator_.prepare(bytes);
    // Nothing has changed, and the WAL goes on.
    if (!prepared) return Error{Code::resource_exhausted, prepared.error().message};
    is_ready = *prepared;
  }
  return begin_segment(bytes);
}

bool Writer::wants_preallocation() const {
  return is_half_full() && segments_.back().sequence != preallocation_failed_in_ &&
         !preallocator_.has(next_segment_bytes());
}

Status Writer::preallocate() {
  auto prepared = preallocator_.prepare(next_segment_bytes());
  if (prepared) return {};
  preallocation_failed_in_ = segments_.back().sequence;
  return prepared.error();
}

std::uint64_t Writer::disk_bytes() const {
  std::uint64_t total = preallocator_.disk_bytes();
  for (const auto& segment : segments_) total += segment.bytes;
  for (const auto& kept : kept_) total += kept.segment.bytes;
  return total;
}

}  // namespace quorate::wal
