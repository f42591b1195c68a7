#include "ctl/browse/backup/backup_state.h"

#include <algorithm>
#include <utility>

#include "common/crc32c.h"
#include "common/text/clean_path.h"
#include "ctl/v3/client/key_range.h"

namespace quorate::ctl::browse {

std::string v2_path_of(const Scope& scope) {
  return scope.prefix == first_key("") ? "/" : clean_path(scope.prefix, TrailingSlash::dropped);
}

Status BackupState::load(offline::BackupReader& reader, const Scope& scope,
                         const offline::StateQuery& query) {
  const std::int64_t second = query.time ? std::chrono::system_clock::to_time_t(*query.time) : -1;
  const auto take = [&](const offline::BackupRow& row) {
    if (row.revision == query.revision || row.time == second) {
      last_changes_.push_back({row.revision, kind_of(row.version), std::string{row.key}});
    }
    return add(row);
  };
  const auto selects = [&](std::string_view key) { return scope.has(key); };
  const offline::RowSink sink{selects, take, v2_path_of(scope)};
  if (Status read = reader.read_state(query, sink, facts_); !read) return read;
  for (const Key& each : keys_) {
    if (each.second.version != 0) live_.push_back(&each);
  }
  return {};
}

Status BackupState::add(const offline::BackupRow& row) {
  const auto place = keys_.try_emplace(keys_.end(), std::string{row.key});
  const Version old = place->second;
  Version& now = place->second;
  now = {.create_revision = row.create_revision,
         .mod_revision = row.revision,
         .version = row.version,
         .lease = row.lease,
         .time = row.time,
         .place = row.offset.value_or(spool_.size()),
         .size = static_cast<std::uint32_t>(row.value.size()),
         .checksum = crc32c(0, row.value),
         .is_spooled = !row.offset && !row.value.empty(),
         .history_revisions = old.history_revisions,
         .history_bytes = old.history_bytes};
  if (old.is_spooled) dead_bytes_ += old.size;
  if (row.version == 0 && row.revision < facts_.compacted) {
    keys_.erase(place);
    return {};
  }
  const auto add_history = [&](std::int64_t value_bytes) {
    ++now.history_revisions;
    now.history_bytes += std::ssize(row.key) + value_bytes;
  };
  if (old.version != 0 && row.revision > facts_.compacted) add_history(old.size);
  if (row.version == 0) add_history(0);
  if (!now.is_spooled) return {};
  if (Status kept = spool_.add(std::string{row.value}); !kept) return kept;
  return shrink_spool();
}

// An archive can be many times as large as the store. So the spool is copied without the
// overwritten values once they take half of it, and enough to pay for the walk over all keys.
Status BackupState::shrink_spool() {
  constexpr std::uint64_t kDeadBytesMin = 2 << 20;
  constexpr std::uint64_t kDeadBytesPerKey = 64;
  if (dead_bytes_ < std::max(spool_.bytes() / 2, kDeadBytesMin + kDeadBytesPerKey * keys_.size()))
    return {};
  const Spool old = std::exchange(spool_, Spool{directory_});
  dead_bytes_ = 0;
  for (auto& [key, version] : keys_) {
    if (!version.is_spooled) continue;
    const auto value = old.at(std::exchange(version.place, spool_.size()));
    if (!value) return value.error();
    if (Status kept = spool_.add(*value); !kept) return kept;
  }
  return {};
}

std::span<const BackupState::Key* const> BackupState::find(const std::string& key,
                                                           const std::string& range_end) const {
  const auto is_less = [](const Key* each, const std::string& bound) {
    return each->first < bound;
  };
  const auto first = std::lower_bound(live_.begin(), live_.end(), key, is_less);
  if (range_end == v3::kOpenRangeEnd) return {first, live_.end()};
  return {first, std::lower_bound(first, live_.end(), range_end.empty() ? key + '\0' : range_end,
                                  is_less)};
}

Result<std::string> BackupState::value_of(const Version& version) const {
  if (version.is_spooled) return spool_.at(version.place);
  std::string value(version.size, '\0');
  if (value.empty()) return value;
  const auto read = read_all_at(facts_.snapshot.get(), version.place, value);
  if (read == value.size() && crc32c(0, value) == version.checksum) return value;
  return Error{Code::data_loss,
               "the snapshot has changed while it was read, or its disk fails. Try again"};
}

}  // namespace quorate::ctl::browse
