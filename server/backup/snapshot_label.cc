#include "server/backup/snapshot_label.h"

#include <algorithm>
#include <ctime>
#include <tuple>

#include "common/boltfile/file.h"
#include "common/byte_order.h"
#include "common/fs/posix_disk.h"
#include "common/rng.h"
#include "common/text/hex.h"
#include "common/text/rfc3339.h"
#include "server/datadir/snapshot/snapshot_file.h"
#include "server/replica/apply/conf_state_json.h"

namespace quorate::backup {
namespace {

constexpr std::size_t kHistoryDigits = 12;
constexpr std::size_t kRevisionBytes = 17;  // a tombstone's key has one more

// Empty if the bucket or the key is missing.
Result<std::string> value_of(const boltfile::File& file, std::string_view bucket,
                             std::string_view key) {
  const auto found = file.bucket(bucket);
  if (!found) return found.error();
  if (!*found) return std::string{};
  const auto value = (*found)->find(key);
  if (!value) return value.error();
  return value->value_or("");
}

Result<Revision> revision_of(const boltfile::File& file) {
  const auto keys = file.bucket("key");
  if (!keys) return keys.error();
  if (!*keys) return Error{Code::data_loss, "it is not a snapshot"};
  const auto last = (*keys)->last_key();
  if (!last) return last.error();
  const auto compacted = value_of(file, "meta", "scheduledCompactRev");
  if (!compacted) return compacted.error();
  const std::string last_key = last->value_or("").substr(0, kRevisionBytes);
  return newest_revision(replica::decode_revision(last_key).value_or(Revision{}), *compacted);
}

Status read_label(const boltfile::File& file, SnapshotInfo& info) {
  Status status;
  const auto field = [&](std::string_view key) {
    const auto value = value_of(file, kLabelBucket, key);
    if (!value) status = value.error();
    return value ? *value : std::string{};
  };
  const std::string history = field("history");
  if (history.empty()) return status;
  const auto cluster = parse_hex(field("cluster"));
  const auto member = parse_hex(field("member"));
  const auto time = parse_rfc3339(field("time"));
  const auto start = parse_hex(field("start"));
  if (!is_history(history) || !cluster || !member || !time) {
    return status ? Status{Error{Code::data_loss, "its label is corrupt"}} : status;
  }
  info.origin = {history,
                 field("name"),
                 ClusterId{*cluster},
                 MemberId{*member},
                 StartId{start ? *start : 0},
                 field("archive") == "true"};
  info.trigger = field("occasion") == "gap" ? Trigger::gap : Trigger::schedule;
  info.point.time = *time;
  return status;
}

Status read_info(SnapshotInfo& info) {
  const auto file = boltfile::File::open(info.path);
  if (!file) return file.error();
  const auto revision = revision_of(*file);
  if (!revision) return revision.error();
  const auto index = value_of(*file, "meta", "consistent_index");
  if (!index) return index.error();
  info.point = {Index{big_endian_value(*index)}, *revision, {}};
  return read_label(*file, info);
}

// "20260102T150405Z"
std::string time_in_name(Clock::Wall time) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  char text[32];
  return {text, std::strftime(text, sizeof text, "%Y%m%dT%H%M%SZ", &parts)};
}

}  // namespace

boltfile::PairList make_label(const Origin& origin, Trigger trigger, Clock::Wall time) {
  boltfile::PairList label;
  label.add("archive", origin.has_archive ? "true" : "false");
  label.add("cluster", to_hex(origin.cluster));
  label.add("history", origin.history);
  label.add("member", to_hex(origin.member));
  label.add("name", origin.name);
  label.add("occasion", trigger == Trigger::gap ? "gap" : "schedule");
  label.add("start", to_hex(origin.start));
  label.add("time", rfc3339(time));
  return label;
}

SnapshotInfo snapshot_info(const std::filesystem::path& file) {
  SnapshotInfo info{file};
  const Status read = read_info(info);
  return read ? info : SnapshotInfo{.path = file, .fault = read.error().message};
}

Result<std::vector<SnapshotInfo>> list_snapshots(const std::filesystem::path& folder) {
  const auto items = PosixDisk{}.list(folder);
  if (!items) return items.error();
  std::vector<SnapshotInfo> snapshots;
  for (const DirItem& item : *items) {
    if (!item.name.ends_with(".db")) continue;
    std::error_code ignored;
    if (std::filesystem::is_directory(folder / item.name, ignored)) continue;
    SnapshotInfo info = snapshot_info(folder / item.name);
    info.bytes = item.bytes;
    // A server may have just removed the file. A link that leads nowhere is reported.
    if (!info.fault.empty() &&
        !std::filesystem::exists(std::filesystem::symlink_status(info.path, ignored))) {
      continue;
    }
    snapshots.push_back(std::move(info));
  }
  std::ranges::stable_sort(snapshots, {}, [](const SnapshotInfo& each) {
    return std::tie(each.point.index, each.point.time);
  });
  return snapshots;
}

// A store without any change is at revision 1.
Revision newest_revision(Revision of_last_row, std::string_view compacted) {
  return std::max(
      {Revision{1}, of_last_row, replica::decode_revision(compacted).value_or(Revision{})});
}

Status check_snapshot(const SnapshotInfo& snapshot) {
  const auto file = datadir::SnapshotFile::open(snapshot.path, datadir::HashCheck::on);
  if (!file) return file.error();
  Status sound = file->check_hash();
  if (sound || sound.error().code != Code::data_loss) return sound;
  return Error{Code::data_loss, "its content does not match its sha256 hash"};
}

std::string snapshot_name(std::string member, Clock::Wall time) {
  std::ranges::replace(member, '/', '_');
  return member + '-' + time_in_name(time) + ".db";
}

bool is_named_after(const std::filesystem::path& snapshot, const std::string& member) {
  const std::string name = snapshot.filename().string();
  const std::string sample = snapshot_name(member, {});
  return name.size() == sample.size() && name.ends_with("Z.db") &&
         name.starts_with(sample.substr(0, sample.rfind('-') + 1));
}

bool is_named_before(const std::filesystem::path& snapshot, Clock::Wall time) {
  const std::string limit = time_in_name(time);
  const std::string stem = snapshot.stem().string();
  const std::string named = stem.substr(stem.rfind('-') + 1);
  return named.size() == limit.size() && named.ends_with('Z') && named <= limit;
}

std::filesystem::path archive_path(const std::filesystem::path& folder,
                                   const std::string& history) {
  return folder / ("archive-" + history);
}

bool is_history(std::string_view text) {
  return text.size() == kHistoryDigits &&
         text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string random_history() {
  // Set the highest bit, so that to_hex() returns all 16 digits.
  return to_hex(random_seed() | std::uint64_t{1} << 63).substr(16 - kHistoryDigits);
}

}  // namespace quorate::backup
