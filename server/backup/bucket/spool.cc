#include "server/backup/bucket/spool.h"

#include <algorithm>

#include "common/fs/durable.h"
#include "common/fs/posix_disk.h"
#include "common/pack/packer.h"
#include "common/sys/disk_space.h"
#include "server/backup/archive_reader.h"
#include "server/backup/backup_disk.h"

namespace quorate::backup {
namespace {

constexpr std::uint64_t kSpoolSegmentBytes = 4 << 20;
constexpr std::uint64_t kObjectBytes = 8 << 20;

// The blocks that end at `index` are skipped, because they are older than this point.
Point just_behind(Index index) {
  return {index, {}, Clock::Wall::max()};
}

// The space that the spool may take without taking it from the data.
std::uint64_t budget_of(const std::filesystem::path& spool, std::uint64_t bytes,
                        std::uint64_t bytes_max) {
  const auto space = disk_space(spool);
  return space ? std::min(bytes_max, (bytes + space->bytes()) / 2) : bytes_max;
}

// The headers of the segments tell what the writer wrote. This tells what is still there.
Status find_first_change(Disk& disk, const std::vector<Segment>& segments, Index written,
                         TrimmedSpool& spool) {
  SpoolState& state = spool.state;
  const Index begin = state.clean;
  const auto take = [&](const Point&, const BlockHead& head,
                        std::string_view payload) -> Result<bool> {
    return !has_changes(payload) || head.end.index == begin;
  };
  const auto end = walk_archive(disk, segments, just_behind(begin), take);
  if (!end) return end.error();
  state.clean = end->reached.index;
  // A power cut may have torn a block behind `written`. That is not a gap.
  state.has_changes = end->refused || state.clean < written;
  if (end->refused || !state.has_changes || state.since > begin) return {};
  spool.is_cut = !end->gap || end->gap->beyond == state.clean.next();
  state.since = spool.is_cut ? written : end->gap->beyond;
  return {};
}

// The upload then finds the file empty. Its name stays, because it tells which upload to abort.
Status free_packed_snapshots(Disk& disk, const std::filesystem::path& spool) {
  const auto items = disk.list(spool);
  if (!items) return items.error();
  for (const DirItem& item : *items) {
    const bool is_packed = item.name.starts_with(kUploadPrefix) && item.name != kUploadPrefix;
    if (!is_packed || item.bytes == 0 || may_keep(spool, item.bytes)) continue;
    if (Status emptied = write_synced(disk, spool / item.name, {}); !emptied) return emptied;
  }
  return {};
}

Result<Lineage> make_spool(Disk& disk, const std::filesystem::path& spool, const Start& start) {
  if (const Status made = make_dir_durably(disk, spool); !made) return made.error();
  auto lineage = note_start(disk, spool / "starts", start);
  if (lineage && lineage->history.empty()) return begin_history(disk, spool / "starts", start);
  return lineage;
}

}  // namespace

Status note_spool_start(const std::filesystem::path& spool, const Start& start) {
  PosixDisk disk;
  const auto noted = note_start(disk, spool / "starts", start);
  return noted ? Status{} : noted.error();
}

std::optional<Note> note_of_copy(const Note& saved, const Machine& machine, Forced forced) {
  const Machine& before = saved.machine;
  const bool has_moved = !before.effective.empty() && before.effective != machine.effective &&
                         before.configured != machine.configured;
  if (saved.progress.history.empty() || (forced == Forced::no && !has_moved)) return std::nullopt;
  // The next history must outrank this one, and must be encrypted if this one is.
  const Progress kept{.epoch = saved.progress.epoch, .is_encrypted = saved.progress.is_encrypted};
  return Note{.place = saved.place, .progress = kept, .machine = machine};
}

Result<std::string> forget_history_of_copy(const std::filesystem::path& spool,
                                           const Machine& machine, Forced forced) {
  PosixDisk disk;
  const auto bytes = read_small_file(disk, spool / "note");
  if (!bytes) return bytes.error();
  const Note saved = parse_note(bytes->value_or("")).value_or(Note{});
  const auto note = note_of_copy(saved, machine, forced);
  if (!note) return std::string{};
  const Status written = write_durably(disk, spool / "note", encode_note(*note));
  if (!written) return written.error();
  return saved.progress.history;
}

Result<Note> open_spool(const std::filesystem::path& spool, const Start& start,
                        const std::string& place) {
  PosixDisk disk;
  const auto lineage = make_spool(disk, spool, start);
  if (!lineage) return lineage.error();
  const auto bytes = read_small_file(disk, spool / "note");
  if (!bytes) return bytes.error();
  auto note = parse_note(bytes->value_or(""));
  if (!note || note->place != place) return Note{};
  limit_known_starts(note->starts, lineage->starts);
  return *note;
}

void limit_known_starts(std::vector<KnownStart>& known, const std::vector<Start>& starts) {
  for (KnownStart& each : known) {
    const auto during = std::ranges::find(starts, each.during, &Start::id);
    const bool has_next = starts.end() - during > 1;
    each.last = std::min(each.last, has_next ? during[1].last_index : Index{});
  }
}

Result<std::unique_ptr<ArchiveWriter>> open_spool_writer(const std::filesystem::path& spool,
                                                         std::uint64_t bytes_max) {
  auto disk = BackupDisk::open_folder(spool);
  if (!disk) return disk.error();
  return ArchiveWriter::open(*std::move(disk), spool, std::min(kSpoolSegmentBytes, bytes_max / 8));
}

Status save_note(const std::filesystem::path& spool, const Start& start, const Note& note) {
  PosixDisk disk;
  if (const auto made = make_spool(disk, spool, start); !made) return made.error();
  return write_durably(disk, spool / "note", encode_note(note));
}

bool may_keep(const std::filesystem::path& spool, std::uint64_t bytes) {
  return bytes <= budget_of(spool, bytes, bytes);
}

Result<TrimmedSpool> trim_spool(const std::filesystem::path& spool, Index clean,
                                std::optional<Index> written, std::uint64_t bytes_max,
                                Index before_gap) {
  PosixDisk disk;
  if (const Status freed = free_packed_snapshots(disk, spool); !freed) return freed.error();
  const Index uploaded = before_gap == Index{} ? clean : std::min(clean, before_gap);
  if (const Status removed = trim_archive(disk, spool, uploaded); !removed) return removed.error();
  auto segments = list_segments(disk, spool);
  if (!segments) return segments.error();
  TrimmedSpool trimmed{{.clean = clean}};
  SpoolState& state = trimmed.state;
  for (const Segment& each : *segments) state.bytes += each.bytes;
  const std::uint64_t budget = budget_of(spool, state.bytes, bytes_max);
  // The segment before the newest stays, because the newest may have just begun.
  for (; state.bytes > budget && segments->size() > 2; segments->erase(segments->begin())) {
    if (const Status removed = disk.remove(segments->front().path); !removed) {
      return removed.error();
    }
    state.bytes -= segments->front().bytes;
  }
  for (const Segment& each : *segments) {
    if (each.after) state.since = std::max(state.since.value_or(*each.after), each.whole_since);
  }
  trimmed.is_cut = written && !state.since;
  if (clean == Index{} || !written) return trimmed;
  const Status found = find_first_change(disk, *segments, *written, trimmed);
  if (!found) return found.error();
  return trimmed;
}

Result<std::optional<PackedChanges>> pack_changes(const std::filesystem::path& spool,
                                                  const Progress& progress,
                                                  const std::vector<pack::Recipient>& recipients) {
  PosixDisk disk;
  const auto segments = list_segments(disk, spool);
  if (!segments) return segments.error();
  PackedChanges packed{{.end = {}, .after = progress.end, .is_encrypted = !recipients.empty()}, {}};
  pack::Packer packer{recipients, [&](std::string_view bytes) {
                        packed.bytes += bytes;
                        return Status{};
                      }};
  std::string head_bytes = encode_segment_header(progress.since);
  std::uint64_t total = 0;
  const auto take = [&](const Point& before, const BlockHead& head,
                        std::string_view payload) -> Result<bool> {
    if (head.end.index == before.index) return true;
    if (total >= kObjectBytes) return false;
    // An empty block stands for the entries that changed nothing. No spool needs to have them.
    if (total == 0 && head.after > progress.end) {
      head_bytes += encode_empty_block(progress.end, {head.after, progress.revision, head.end.time},
                                       timing_of(payload));
    }
    head_bytes += encode_block_head(head);
    total += head_bytes.size() + payload.size();
    Status added = packer.add(std::exchange(head_bytes, {}));
    if (added) added = packer.add(payload);
    if (!added) return added.error();
    packed.object.end = head.end;
    return true;
  };
  const auto end = walk_archive(disk, *segments, just_behind(progress.clean), take);
  if (!end) return end.error();
  if (total == 0 && end->gap) return Error{Code::data_loss, end->gap->why};
  if (total == 0) return std::optional<PackedChanges>{};
  if (const Status finished = packer.finish(); !finished) return finished.error();
  packed.has_more = end->refused.has_value();
  return std::optional{std::move(packed)};
}

}  // namespace quorate::backup
