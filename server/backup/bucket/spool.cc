#include "server/backup/bucket/spool.h"

#include <algorithm>

#include "common/fs/durable.h"
#include "common/fs/posix_disk.h"
#include "common/pack/packer.h"
#include "common/sys/disk_space.h"
#include "server/backup/archive_reader.h"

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

Status find_first_change(Disk& disk, const std::vector<Segment>& segments, SpoolState& state) {
  const auto take = [&](const Point&, const BlockHead& head,
                        std::string_view payload) -> Result<bool> {
    return !has_changes(payload) || head.end.index == state.clean;
  };
  const auto end = walk_archive(disk, segments, just_behind(state.clean), take);
  if (!end) return end.error();
  state.clean = end->reached.index;
  state.waits_since = end->refused;
  if (end->gap) state.waits_since = SystemClock{}.wall();
  return {};
}

}  // namespace

Status note_spool_start(const std::filesystem::path& spool, const Start& start) {
  PosixDisk disk;
  const auto noted = note_start(disk, spool / "starts", start);
  return noted ? Status{} : noted.error();
}

Result<std::string> forget_history_of_copy(const std::filesystem::path& spool,
                                           const std::string& machine, Forced forced) {
  PosixDisk disk;
  const auto bytes = read_small_file(disk, spool / "note");
  if (!bytes) return bytes.error();
  const Note note = parse_note(bytes->value_or("")).value_or(Note{});
  const bool has_moved = !note.machine.empty() && note.machine != machine;
  if (note.progress.history.empty() || (forced == Forced::no && !has_moved)) return std::string{};
  // The next history must outrank this one, and must be encrypted if this one is.
  const Progress kept{.epoch = note.progress.epoch, .is_encrypted = note.progress.is_encrypted};
  const Status saved =
      save_note(spool, {.place = note.place, .progress = kept, .machine = machine});
  if (!saved) return saved.error();
  return note.progress.history;
}

Result<Note> open_spool(const std::filesystem::path& spool, const Start& start,
                        const std::string& place) {
  PosixDisk disk;
  if (const Status made = make_dir_durably(disk, spool); !made) return made.error();
  auto lineage = note_start(disk, spool / "starts", start);
  if (lineage && lineage->history.empty()) lineage = begin_history(disk, spool / "starts", start);
  if (!lineage) return lineage.error();
  const auto bytes = read_small_file(disk, spool / "note");
  if (!bytes) return bytes.error();
  auto note = parse_note(bytes->value_or(""));
  if (!note || note->place != place) return Note{};
  for (Witness& witness : note->witnesses) {
    const auto during = std::ranges::find(lineage->starts, witness.during, &Start::id);
    const bool has_next = lineage->starts.end() - during > 1;
    witness.last = std::min(witness.last, has_next ? during[1].last_index : Index{});
  }
  return *note;
}

Result<std::unique_ptr<ArchiveWriter>> open_spool_writer(const std::filesystem::path& spool,
                                                         std::uint64_t bytes_max) {
  return ArchiveWriter::open(std::make_shared<PosixDisk>(), spool,
                             std::min(kSpoolSegmentBytes, bytes_max / 8));
}

Status save_note(const std::filesystem::path& spool, const Note& note) {
  PosixDisk disk;
  return write_durably(disk, spool / "note", encode_note(note));
}

Result<SpoolState> trim_spool(const std::filesystem::path& spool, Index clean,
                              std::uint64_t bytes_max) {
  PosixDisk disk;
  if (const Status trimmed = trim_archive(disk, spool, clean); !trimmed) return trimmed.error();
  auto segments = list_segments(disk, spool);
  if (!segments) return segments.error();
  SpoolState state{.clean = clean};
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
  if (clean == Index{}) return state;
  if (const Status found = find_first_change(disk, *segments, state); !found) return found.error();
  return state;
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
      head_bytes +=
          encode_block_head({progress.end, {head.after, progress.revision, head.end.time}});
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
