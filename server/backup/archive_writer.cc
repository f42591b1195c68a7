#include "server/backup/archive_writer.h"

#include "common/ensure.h"
#include "common/fs/durable.h"
#include "server/backup/archive_reader.h"

namespace quorate::backup {

Result<std::unique_ptr<ArchiveWriter>> ArchiveWriter::open(std::shared_ptr<Disk> disk,
                                                           std::filesystem::path archive,
                                                           std::uint64_t segment_bytes) {
  if (const Status made = make_dir_durably(*disk, archive); !made) return made.error();
  auto writer = std::make_unique<ArchiveWriter>(std::move(disk), std::move(archive), segment_bytes);
  if (const Status found = writer->find_end(); !found) return found.error();
  return writer;
}

Status ArchiveWriter::find_end() {
  ENSURE(!file_);
  auto segments = name_segments(*disk_, archive_);
  if (!segments) return segments.error();
  if (!segments->empty()) number_ = segments->back().number;
  for (auto last = segments->rbegin(); last != segments->rend(); ++last) {
    // A killed process may have left its last blocks unsynced.
    const auto file = disk_->open(last->path, Disk::Access::read);
    if (!file) return file.error();
    if (Status synced = (*file)->sync(); !synced) return synced;
    if (Status read = look_into(*disk_, *last); !read) return read;
    const auto end = read_segment(*disk_, *last);
    if (!end) return end.error();
    if (!end->last) continue;
    synced_run_ = run_ = ArchiveRun{last->whole_since, *end->last, last->number};
    found_start_ = end->start;
    found_time_ = end->exact_time;
    return disk_->sync_dir(archive_);
  }
  return {};
}

Status ArchiveWriter::append(const EncodedBlock& block) {
  const BlockHead& head = block.head;
  const bool is_known = run_ && (head.end.index < run_->end ||
                                 (head.end.index == run_->end && head.after < head.end.index));
  return is_known ? Status{} : unless_failed(write(block));
}

Status ArchiveWriter::write(const EncodedBlock& block) {
  const bool is_behind_gap = !run_ || block.head.after > run_->end;
  const ArchiveRun run{is_behind_gap ? block.head.after : run_->since, block.head.end.index};
  if (!file_ || is_behind_gap || is_segment_ended_ || file_bytes_ >= segment_bytes_) {
    if (Status begun = begin_segment(run.since); !begun) return begun;
  }
  ENSURE(file_bytes_ >= kSegmentHeaderBytes);
  if (Status written = file_->write(file_bytes_, block.bytes); !written) return written;
  file_bytes_ += block.bytes.size();
  run_ = ArchiveRun{run.since, run.end, number_};
  return {};
}

// A segment's header claims that the earlier segments have no gap, so sync them first.
Status ArchiveWriter::begin_segment(Index whole_since) {
  if (Status synced = sync_segment(); !synced) return synced;
  ENSURE(!file_ || is_file_synced_once_);
  file_.reset();
  if (Status made = disk_->make_dir(archive_); !made) return made;
  auto file = disk_->open(segment_path(archive_, number_ + 1), Disk::Access::create);
  if (!file) return file.error();
  ++number_;
  file_ = std::move(*file);
  is_file_synced_once_ = is_segment_ended_ = false;
  file_bytes_ = kSegmentHeaderBytes;
  return file_->write(0, encode_segment_header(whole_since));
}

Status ArchiveWriter::sync() {
  return unless_failed(sync_segment());
}

Status ArchiveWriter::close_segment() {
  Status synced = sync();
  file_.reset();
  return synced;
}

Status ArchiveWriter::sync_segment() {
  if (!file_) return {};
  if (Status synced = file_->sync(); !synced) return synced;
  if (!is_file_synced_once_) {
    if (Status synced = disk_->sync_dir(archive_); !synced) return synced;
  }
  is_file_synced_once_ = true;
  synced_run_ = run_;
  return {};
}

// After a failed write or sync, the content of the file is unknown. A new segment continues from
// the last successful sync.
Status ArchiveWriter::unless_failed(Status status) {
  if (status) return status;
  // After Code::aborted, the name may belong to another file.
  const bool is_useless = file_ && !is_file_synced_once_ && status.error().code != Code::aborted;
  if (is_useless && disk_->remove(segment_path(archive_, number_))) --number_;
  file_.reset();
  run_ = synced_run_;
  return status;
}

Status trim_archive(Disk& disk, const std::filesystem::path& archive, Index index) {
  auto segments = name_segments(disk, archive);
  if (!segments) return segments.error();
  std::size_t first_needed = 0;
  // The newest segment may not be synced yet, so it cannot stand in for the one before it.
  for (std::size_t at = 0; at + 1 < segments->size(); ++at) {
    Segment& segment = (*segments)[at];
    if (Status read = look_into(disk, segment); !read) return read;
    if (segment.after > index) break;
    if (segment.after) first_needed = at;
  }
  for (std::size_t at = 0; at < first_needed; ++at) {
    ENSURE(at + 2 < segments->size());  // the newest segment stays, and so does the one before it
    if (Status removed = disk.remove((*segments)[at].path); !removed) return removed;
  }
  return {};
}

}  // namespace quorate::backup
