// The folder `backup-spool` of a data directory, in which work waits for the store.
//
//   00000001.changes ...   an archive (archive_format.h) of the changes that the bucket may lack
//   note                   this member's progress and witnesses (note.h)
//   starts                 the server's starts (lineage.h)
//   upload+<object>        a packed snapshot on its way (snapshot_upload.h)
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/pack/age_keys.h"
#include "server/backup/archive_writer.h"
#include "server/backup/bucket/note.h"
#include "server/backup/lineage.h"

namespace quorate::backup {

enum class Forced : std::uint8_t { no, yes };  // --force-new-cluster

// Call at every start, also without --backup-url. Does nothing unless there is a spool.
[[nodiscard]] Status note_spool_start(const std::filesystem::path& spool, const Start& start);

// The bucket does not reveal a copy while its original is idle. So a member that is forced, or that
// runs as another `machine` (note.h), forgets its history. If it has only moved, the other members
// tell it the history again. Call before open_spool(). Returns the forgotten history, if any.
[[nodiscard]] Result<std::string> forget_history_of_copy(const std::filesystem::path& spool,
                                                         const std::string& machine, Forced forced);

// Makes the folder if it is missing. Returns the saved note, or an empty one if it is for another
// place. Its witnesses end where this data directory has restarted.
[[nodiscard]] Result<Note> open_spool(const std::filesystem::path& spool, const Start& start,
                                      const std::string& place);
[[nodiscard]] Result<std::unique_ptr<ArchiveWriter>> open_spool_writer(
    const std::filesystem::path& spool, std::uint64_t bytes_max);
[[nodiscard]] Status save_note(const std::filesystem::path& spool, const Note& note);

struct SpoolState {
  std::optional<Index> since{};  // the spool has every entry behind this one; nothing: it is empty
  std::uint64_t bytes = 0;
  Index clean{};  // the entries from the given index up to here changed nothing
  // Of the first change behind `clean`. After a gap, of the first block behind the gap.
  std::optional<Clock::Wall> waits_since{};
};

// Removes the segments up to `clean`. Then removes the oldest ones while the spool has more than
// `bytes_max`, or the disk is short of space. Requires: a note with `clean` is saved.
[[nodiscard]] Result<SpoolState> trim_spool(const std::filesystem::path& spool, Index clean,
                                            std::uint64_t bytes_max);

struct PackedChanges {
  Stored object;  // without its writer
  std::string bytes;
  bool has_more = false;
};

// Packs some megabytes of the changes that continue `progress`. Nothing if there are none.
// Code::data_loss: the spool does not go on there.
[[nodiscard]] Result<std::optional<PackedChanges>> pack_changes(
    const std::filesystem::path& spool, const Progress& progress,
    const std::vector<pack::Recipient>& recipients);

}  // namespace quorate::backup
