// The folder `backup-spool` of a data directory, in which work waits for the store.
//
//   00000001.changes ...   an archive (archive_format.h) of the changes that the bucket may lack
//   note                   this member's progress and known starts (note.h)
//   starts                 the server's starts (lineage.h)
//   upload+<object>        a packed snapshot on its way (snapshot_upload.h)
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/pack/age_keys.h"
#include "server/backup/archive_writer.h"
#include "server/backup/bucket/note.h"
#include "server/backup/lineage.h"

namespace quorate::backup {

inline constexpr std::string_view kUploadPrefix = "upload+";

enum class Forced : std::uint8_t { no, yes };  // --force-new-cluster

// Call at every start, also without --backup-url. Does nothing unless there is a spool.
[[nodiscard]] Status note_spool_start(const std::filesystem::path& spool, const Start& start);

// The bucket does not reveal a copy while its original is idle. So a member that is forced, or
// whose flags name another machine, forgets its history. If it has only moved, the other members
// tell it the history again. Returns the note to go on with, or nothing if the saved one stays.
[[nodiscard]] std::optional<Note> note_of_copy(const Note& saved, const Machine& machine,
                                               Forced forced);
// Saves that note. Call before open_spool(). Returns the forgotten history, if any.
[[nodiscard]] Result<std::string> forget_history_of_copy(const std::filesystem::path& spool,
                                                         const Machine& machine, Forced forced);

// Makes the folder if it is missing. Returns the saved note, or an empty one if it is for another
// place.
[[nodiscard]] Result<Note> open_spool(const std::filesystem::path& spool, const Start& start,
                                      const std::string& place);
// Ends each known start where the data directory has restarted since. open_spool() does that.
void limit_known_starts(std::vector<KnownStart>& known, const std::vector<Start>& starts);
// The writer fails with Code::aborted once its file is deleted or truncated (backup_disk.h).
[[nodiscard]] Result<std::unique_ptr<ArchiveWriter>> open_spool_writer(
    const std::filesystem::path& spool, std::uint64_t bytes_max);
// Also makes the folder and the file of the starts again, if somebody has deleted them.
[[nodiscard]] Status save_note(const std::filesystem::path& spool, const Start& start,
                               const Note& note);

// True if a file of the spool may keep `bytes`: it must leave as much free space to the clients.
[[nodiscard]] bool may_keep(const std::filesystem::path& spool, std::uint64_t bytes);

struct SpoolState {
  std::optional<Index> since{};  // the spool has every entry behind this one; nothing: it is empty
  std::uint64_t bytes = 0;       // of the changes
  Index clean{};                 // the entries from the given index up to here changed nothing
  bool has_changes = false;      // behind `clean`, perhaps behind a gap
};

struct TrimmedSpool {
  SpoolState state;
  bool is_cut = false;  // the newest changes are gone or corrupt, so the writer must begin anew
};

// Removes the segments up to `clean`. Then removes the oldest ones while the spool has more than
// `bytes_max`, or the disk is short of space. Empties a packed snapshot that may not stay.
// `written` is the last index that the writer has synced. Unless `before_gap` is 0, the segments
// behind it stay while there is space. Requires: a note with `clean` and `before_gap` is saved.
[[nodiscard]] Result<TrimmedSpool> trim_spool(const std::filesystem::path& spool, Index clean,
                                              std::optional<Index> written, std::uint64_t bytes_max,
                                              Index before_gap = {});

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
