#include "server/bootstrap/repair/set_aside.h"

#include <algorithm>
#include <charconv>
#include <set>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "common/ensure.h"
#include "common/fs/durable.h"
#include "common/text/hex.h"
#include "server/datadir/repair_notes.h"
#include "server/wal/directory.h"

namespace quorate::repair {
namespace fs = std::filesystem;
using datadir::kRepairJoining;
using datadir::kRepairMoving;
using datadir::Layout;

namespace {

constexpr std::string_view kKeptPrefix = "kept-damaged-";
constexpr std::string_view kUnfinishedNote = "repair.quorate.part";
constexpr std::string_view kReport = "report.json";
constexpr std::size_t kNoteBytesMax = std::size_t{64} << 10;

fs::path kept_log_dir(const Layout& place, const Note& note) {
  const fs::path kept = kept_dir(place, note.number);
  return note.has_log_apart ? place.wal / kept.filename() : kept / "wal";
}

Status write_note(Disk& disk, const fs::path& path, const Note& note) {
  const nlohmann::json json{
      {"cluster_id", to_hex(note.cluster)},  {"member_id", to_hex(note.member)},
      {"peer_urls", note.peer_urls},         {"finding", note.finding},
      {"has_log_apart", note.has_log_apart}, {"number", note.number}};
  const std::string text =
      json.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
  return write_synced(disk, path, text);
}

std::optional<Note> parse_note(const std::string& text) try {
  const auto json = nlohmann::json::parse(text);
  const auto cluster = parse_hex(json.at("cluster_id").get<std::string>());
  const auto member = parse_hex(json.at("member_id").get<std::string>());
  if (!cluster || !member) return {};
  return Note{ClusterId{*cluster},
              MemberId{*member},
              json.at("peer_urls").get<std::vector<std::string>>(),
              json.at("finding").get<std::string>(),
              json.at("has_log_apart").get<bool>(),
              json.at("number").get<unsigned>()};
} catch (const nlohmann::json::exception&) {
  return {};
}

// Nothing if there is no such file.
Result<std::optional<Note>> read_note(Disk& disk, const fs::path& path) {
  const auto text = read_small_file(disk, path, kNoteBytesMax);
  if (!text) return text.error();
  if (!*text) return std::optional<Note>{};
  if (auto note = parse_note(**text)) return note;
  return Error{Code::data_loss, path.string() +
                                    " is unreadable. Check the disk, move the data directory away, "
                                    "and start this member with --join"};
}

bool is_log_segment(std::string_view name) {
  return name.size() == wal::segment_name(1).size() && name.ends_with(".wal");
}

// The backups of the old identity end with it, so their id goes too.
bool belongs_to_backend(std::string_view name) {
  return name.starts_with("table.db") || name == "received" || name == "backup-history" ||
         name == "backup-spool" || name == "forced";
}

bool is_kept(const fs::path& dir) {
  return dir.filename().native().starts_with(kKeptPrefix);
}

// Syncs even if nothing is left to move: an earlier process may have ended before it did.
Status move_files(Disk& disk, const fs::path& from, const fs::path& to,
                  bool (*is_moved)(std::string_view)) {
  // Files only go into a kept directory, and the note stays until step 6.
  ENSURE(is_kept(to) || is_kept(to.parent_path()));
  ENSURE(!is_moved(kRepairMoving));
  const auto items = disk.list(from);
  if (!items) return items.error();
  for (const DirItem& item : *items) {
    if (!is_moved(item.name)) continue;
    if (Status moved = disk.rename(from / item.name, to / item.name); !moved) return moved;
  }
  const Status arrived = disk.sync_dir(to);
  return arrived ? disk.sync_dir(from) : arrived;
}

// The directory of step 1 proves that this is the WAL's disk. Otherwise the old WAL would stay
// where it is, and come back with its mount.
Status check_log_place(Disk& disk, const Layout& place, const Note& note) {
  const auto items = disk.list(note.has_log_apart ? kept_log_dir(place, note) : place.wal);
  if (!items && items.error().code != Code::not_found) return items.error();
  if (items && (note.has_log_apart || place.wal == place.member / "wal")) return {};
  return Error{Code::failed_precondition, "it was started with a different WAL directory than " +
                                              place.wal.string() +
                                              ". Check --wal-dir, and that its disk is mounted"};
}

// Steps 4 to 6.
Status move_aside(Disk& disk, const Layout& place, const Note& note) {
  const fs::path kept = kept_dir(place, note.number);
  Status done = check_log_place(disk, place, note);
  if (done) done = make_dir_durably(disk, kept);  // also makes step 3 durable
  if (done) done = write_note(disk, kept / kReport, note);
  if (done) done = make_dir_durably(disk, kept_log_dir(place, note));
  if (done) done = move_files(disk, place.wal, kept_log_dir(place, note), is_log_segment);
  if (done) done = move_files(disk, place.member, kept, belongs_to_backend);
  if (!done) return done;
  return rename_durably(disk, place.member / kRepairMoving, place.member / kRepairJoining);
}

// An empty directory is what a crash after step 1 leaves.
Status add_kept_numbers(Disk& disk, const fs::path& dir, std::set<unsigned>& numbers) {
  const auto items = disk.list(dir);
  if (!items) return items.error().code == Code::not_found ? Status{} : Status{items.error()};
  for (const DirItem& item : *items) {
    if (item.is_file || !item.name.starts_with(kKeptPrefix)) continue;
    unsigned number = 0;
    const char* const end = item.name.data() + item.name.size();
    if (std::from_chars(item.name.data() + kKeptPrefix.size(), end, number).ptr != end) continue;
    const auto inner = disk.list(dir / item.name);
    if (!inner) return inner.error();
    if (!inner->empty()) numbers.insert(number);
  }
  return {};
}

}  // namespace

fs::path kept_dir(const Layout& place, unsigned number) {
  return place.member / (std::string{kKeptPrefix} + std::to_string(number));
}

Result<std::vector<unsigned>> kept_numbers(Disk& disk, const Layout& place) {
  std::set<unsigned> numbers;
  for (const fs::path& dir : {place.member, place.wal}) {
    if (const Status added = add_kept_numbers(disk, dir, numbers); !added) return added.error();
  }
  return std::vector<unsigned>{numbers.begin(), numbers.end()};
}

Status begin_repair(Disk& disk, const Layout& place, Note note) {
  ENSURE(note.number == 0);
  const auto taken = kept_numbers(disk, place);
  if (!taken) return taken.error();
  note.number = taken->empty() ? 1 : taken->back() + 1;
  Status done;
  if (note.has_log_apart) done = make_dir_durably(disk, kept_log_dir(place, note));
  if (done) done = write_note(disk, place.member / kUnfinishedNote, note);
  if (done) done = disk.rename(place.member / kUnfinishedNote, place.member / kRepairMoving);
  return done ? move_aside(disk, place, note) : done;
}

Result<std::optional<Note>> resume_repair(Disk& disk, const Layout& place) {
  const auto moving = read_note(disk, place.member / kRepairMoving);
  if (!moving) return moving;
  if (*moving) {
    if (const Status moved = move_aside(disk, place, **moving); !moved) return moved.error();
    return moving;
  }
  const auto joining = read_note(disk, place.member / kRepairJoining);
  if (!joining || !*joining) return joining;
  // If a power cut undid step 6, step 5 would put the new files in the place of the kept ones.
  if (const Status synced = disk.sync_dir(place.member); !synced) return synced.error();
  return joining;
}

Status end_repair(Disk& disk, const Layout& place) {
  return remove_durably(disk, place.member / kRepairJoining);
}

Result<bool> is_under_way(Disk& disk, const Layout& place) {
  const auto items = disk.list(place.member);
  if (!items) return items.error().code == Code::not_found ? Result<bool>{false} : items.error();
  return std::ranges::any_of(*items, [](const DirItem& item) {
    return item.name == kRepairMoving || item.name == kRepairJoining;
  });
}

std::vector<MemberId> former_identities(Disk& disk, const Layout& place) {
  std::vector<fs::path> notes{place.member / kRepairJoining};
  if (const auto numbers = kept_numbers(disk, place)) {
    for (const unsigned number : *numbers) notes.push_back(kept_dir(place, number) / kReport);
  }
  std::vector<MemberId> members;
  for (const fs::path& path : notes) {
    const auto note = read_note(disk, path);
    if (note && *note) members.push_back((*note)->member);
  }
  return members;
}

}  // namespace quorate::repair
