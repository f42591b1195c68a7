#include "server/backup/bucket/layout.h"

#include <algorithm>
#include <charconv>
#include <vector>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "common/text/rfc3339.h"

namespace quorate::backup {
namespace {

std::vector<std::string_view> fields_of(std::string_view name) {
  std::vector<std::string_view> fields;
  for (std::size_t dash = 0; dash != std::string_view::npos; name.remove_prefix(dash + 1)) {
    dash = name.find('-');
    fields.push_back(name.substr(0, dash));
  }
  return fields;
}

// Reads the digits at the beginning. The callers write the name again to find malformed ones.
std::uint64_t leading_number(std::string_view text, int base) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number, base);
  return number;
}

// The start of the earliest second is outside the range of Clock::Wall.
std::string exact_time(Clock::Wall time) {
  constexpr std::chrono::seconds kOne{1};
  const std::chrono::nanoseconds since_1970 = time.time_since_epoch();
  const std::time_t seconds = std::chrono::floor<std::chrono::seconds>(since_1970).count();
  return fmt::format("{:%Y%m%dT%H%M%S}.{:09}Z", fmt::gmtime(seconds),
                     ((since_1970 % kOne + kOne) % kOne).count());
}

Clock::Wall parse_exact_time(std::string_view text) {
  if (text.size() < 16) return {};
  const auto time =
      parse_rfc3339(fmt::format("{}-{}-{}:{}:{}", text.substr(0, 4), text.substr(4, 2),
                                text.substr(6, 5), text.substr(11, 2), text.substr(13)));
  return time ? *time : Clock::Wall{};
}

}  // namespace

std::string name_of(const HistoryFolder& folder) {
  return fmt::format("v{}-{:x}-{}/", folder.version, folder.cluster.value(), folder.history);
}

std::optional<HistoryFolder> parse_history_folder(std::string_view name) {
  const auto fields = fields_of(name);
  if (fields.size() != 3 || fields[0].empty()) return std::nullopt;
  HistoryFolder folder{ClusterId{leading_number(fields[1], 16)},
                       std::string{fields[2].substr(0, fields[2].find('/'))},
                       leading_number(fields[0].substr(1), 10)};
  if (!is_history(folder.history) || name_of(folder) != name) return std::nullopt;
  return folder;
}

std::string name_of(const Stored& object) {
  const std::string common =
      fmt::format("{:016x}-{}-{}-{:x}", object.end.index.value(), object.end.revision.value(),
                  exact_time(object.end.time), object.writer.value());
  const char* const ending = object.is_encrypted ? ".zst.age" : ".zst";
  if (object.after) {
    return fmt::format("{}{}-{:016x}.changes{}", kChangesFolder, common, object.after->value(),
                       ending);
  }
  return fmt::format("{}{}-{}-{:x}.db{}", kSnapshotsFolder, common,
                     object.trigger == Trigger::gap ? "gap" : "schedule", object.recipients,
                     ending);
}

std::optional<Stored> parse_stored(std::string_view name) {
  const auto fields = fields_of(name.substr(name.find('/') + 1));
  if (fields.size() < 5) return std::nullopt;
  Stored object{.end = {Index{leading_number(fields[0], 16)},
                        Revision{static_cast<std::int64_t>(leading_number(fields[1], 10))},
                        parse_exact_time(fields[2])},
                .writer = StartId{leading_number(fields[3], 16)},
                .is_encrypted = name.ends_with(".age")};
  if (name.starts_with(kChangesFolder)) {
    object.after = Index{leading_number(fields[4], 16)};
  } else {
    object.trigger = fields[4] == "gap" ? Trigger::gap : Trigger::schedule;
    object.recipients = static_cast<std::uint32_t>(leading_number(fields.back(), 16));
  }
  return name_of(object) == name ? std::optional{object} : std::nullopt;
}

std::string changes_from(Index index) {
  return fmt::format("{}{:016x}", kChangesFolder, index.value());
}

}  // namespace quorate::backup
