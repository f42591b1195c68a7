#include "common/text/typed_time.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/rfc3339.h"

namespace quorate {
namespace {

constexpr std::size_t kDateBytes = 10;
constexpr std::size_t kMinuteBytes = 5;  // "14:05"
constexpr std::size_t kSecondBytes = 8;  // "14:05:30"
constexpr std::size_t kOffsetBytes = 6;  // "+01:00"
constexpr std::string_view kWeekdays = "MonTueWedThuFriSatSun";

// Converts a time zone to the form of RFC 3339.
std::string zone_of(std::string_view text) {
  if (text.empty() || text == "z" || text == "UTC" || text == "utc" || text == "GMT") return "Z";
  // Go prints the zone's name after the offset: "+0100 CET".
  const std::string_view name = trimmed(text.substr(std::min(text.find(' '), text.size())));
  if (name.size() > 2 && std::ranges::all_of(name, [](char c) { return c >= 'A' && c <= 'Z'; })) {
    text = text.substr(0, text.find(' '));
  }
  std::string zone{text};
  if (zone.size() == 3) zone += "00";
  if (zone.size() == 5) zone.insert(3, ":");
  return zone;
}

// "CET", but not UTC or an offset. Only the local time zone can say what it means.
bool is_zone_name(std::string_view text) {
  return text.size() > 2 && zone_of(text) != "Z" &&
         std::ranges::all_of(text, [](char c) { return c >= 'A' && c <= 'Z'; });
}

bool is_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

// The position of a word among names of three letters.
std::optional<std::size_t> position_of_name(std::string_view word, std::string_view names) {
  const std::size_t at = word.size() == 3 ? names.find(word) : std::string_view::npos;
  return at != std::string_view::npos && at % 3 == 0 ? std::optional{at / 3} : std::nullopt;
}

std::string two_digits(std::string digits) {
  return digits.insert(0, digits.size() == 1 ? "0" : "");
}

// Rewrites a time with the English name of a month to begin with "2026-12-24". The order of the
// words differs between HTTP ("Thu, 24 Dec 2026 14:05:00 GMT") and the locales of `date` ("Thu Dec
// 24 02:05:00 PM CET 2026"). journalctl prints no year ("Dec 24 14:05:00"), and means the past.
std::string with_iso_date(const std::string& text, Clock::Wall now) {
  std::string year;
  std::string month;
  std::string day;
  std::string clock;
  std::string zone;
  std::istringstream words{text};
  for (std::string word; words >> word;) {
    if (word.ends_with(',')) word.pop_back();
    if (position_of_name(word, kWeekdays)) continue;
    const auto named = position_of_name(word, "JanFebMarAprMayJunJulAugSepOctNovDec");
    const std::string hour = clock.substr(0, 2);
    std::string* part = &zone;
    if ((word == "AM" || word == "PM") && is_digits(hour) && hour <= "12") {
      clock.replace(0, 2,
                    two_digits(std::to_string(std::stoi(hour) % 12 + (word == "PM" ? 12 : 0))));
      continue;
    }
    if (named) {
      part = &month;
      word = two_digits(std::to_string(*named + 1));
    } else if (is_digits(word)) {
      part = word.size() == 4 ? &year : &day;
    } else if (is_digits(word.substr(0, word.find(':')))) {
      part = &clock;
      if (word.find(':') == 1) word.insert(0, "0");
    }
    if (!part->empty()) return text;
    *part = word;
  }
  if (month.empty()) return text;
  const std::string date = '-' + month + '-' + two_digits(day);
  if (year.empty() && !clock.empty()) {
    const std::string latest = rfc3339(now + std::chrono::hours{24});  // no zone is further ahead
    year = std::to_string(std::stoi(latest) - (date > latest.substr(4, date.size()) ? 1 : 0));
  }
  return year + date + (clock.empty() ? "" : ' ' + clock) + (zone.empty() ? "" : ' ' + zone);
}

// Rewrites "20261224T130500Z", as in the names of backups, to "2026-12-24T13:05:00Z".
std::string with_separators(std::string text) {
  if (text.size() < 15 || text[8] != 'T' || !is_digits(text.substr(0, 8) + text.substr(9, 6))) {
    return text;
  }
  return text.insert(13, ":").insert(11, ":").insert(6, "-").insert(4, "-");
}

// "1798117500", or with a fraction. A shorter number is more likely a revision, so it needs an @.
std::optional<Clock::Wall> parse_unix_time(std::string_view text) {
  constexpr std::size_t kUnixDigits = 10;
  const bool is_marked = text.starts_with('@');
  text.remove_prefix(is_marked ? 1 : 0);
  const std::string_view whole = text.substr(0, text.find('.'));
  if (!is_digits(whole) || (!is_marked && whole.size() != kUnixDigits)) return std::nullopt;
  if (whole != text && !is_digits(text.substr(whole.size() + 1))) return std::nullopt;
  const auto since = parse_go_duration(std::string{text} + 's');
  if (!since) return std::nullopt;
  return Clock::Wall{*since};
}

// "now", "1h", "10 minutes ago" or "an hour ago".
std::optional<std::chrono::nanoseconds> parse_age(std::string text) {
  if (text == "now") return std::chrono::nanoseconds{0};
  if (text.ends_with(" ago")) text.resize(text.rfind(" ago"));
  if (text.starts_with("a ") || text.starts_with("an ")) text.replace(0, text.find(' '), "1");
  return parse_typed_duration(text);
}

// systemd prints "since Thu 2026-12-24 14:05:00 CET; 5min ago".
std::string_view without_systemd_words(std::string_view text) {
  if (text.starts_with("since ")) text = trimmed(text.substr(text.find(' ')));
  if (text.ends_with(" ago") || text.ends_with(';')) text = text.substr(0, text.find(';'));
  const bool has_weekday = position_of_name(text.substr(0, text.find(' ')), kWeekdays).has_value();
  return has_weekday ? trimmed(text.substr(3)) : text;
}

// Removes the quotes of JSON, and the capital of "Yesterday", "Today", "Now" and "An hour ago".
// `date -Ins` has a comma before the fraction.
std::string plain_form(std::string_view typed) {
  if (typed.size() > 2 && typed.starts_with('"') && typed.ends_with('"')) {
    typed = typed.substr(1, typed.size() - 2);
  }
  std::string text{without_systemd_words(typed)};
  for (const std::string_view word : {"Yesterday", "Today", "Now", "An ", "A "}) {
    if (text.starts_with(word)) text[0] = static_cast<char>(text[0] - 'A' + 'a');
  }
  if (const std::size_t comma = text.find(',', text.find(':')); comma != std::string::npos) {
    text[comma] = '.';
  }
  return text;
}

std::tm local_parts(Clock::Wall time) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  return parts;
}

std::chrono::seconds offset_at(Clock::Wall time) {
  return std::chrono::seconds{local_parts(time).tm_gmtoff};
}

// Rewrites "14:05", "today 14:05" and "yesterday" to begin with a date. The day is that of the zone
// after the time, or the local one.
std::string with_date_of_day(std::string_view text, Clock::Wall now) {
  const std::string_view word = text.substr(0, text.find(' '));
  const bool is_named = word == "today" || word == "yesterday";
  if (!is_named && text.find(':') > 2) return std::string{text};
  const std::string_view clock = trimmed(text.substr(is_named ? word.size() : 0));
  std::string_view zone =
      trimmed(clock.substr(std::min(clock.find_first_not_of("0123456789:."), clock.size())));
  if (is_zone_name(zone)) zone = {};
  const auto midnight = parse_rfc3339("1970-01-02T00:00:00" + zone_of(zone));
  if (!midnight) return std::string{text};
  ::tzset();
  constexpr std::chrono::hours kDay{24};
  const auto offset = zone.empty() ? offset_at(now) : kDay - midnight->time_since_epoch();
  const Clock::Wall day = now + offset - kDay * (word == "yesterday" ? 1 : 0);
  return rfc3339(day).substr(0, kDateBytes).append(clock.empty() ? "" : " ").append(clock);
}

// "CET-1" or "<+03>-3": an abbreviation and its offset, which need no zone file (POSIX.1 §8.3).
bool is_posix_zone(std::string_view zone) {
  constexpr std::string_view kLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  const bool is_quoted = zone.starts_with('<');
  const std::size_t end = is_quoted ? zone.find('>') : zone.find_first_not_of(kLetters);
  if (end == std::string_view::npos || end < (is_quoted ? 4 : 3)) return false;
  zone.remove_prefix(is_quoted ? end + 1 : end);
  if (zone.starts_with('+') || zone.starts_with('-')) zone.remove_prefix(1);
  return is_digits(zone.substr(0, 1));
}

// Looks where glibc does. A zone file begins with "TZif" (RFC 8536 §3.1).
bool has_zone_file(std::string_view zone) {
  const char* folder = ::secure_getenv("TZDIR");
  if (folder == nullptr || *folder == '\0') folder = "/usr/share/zoneinfo";
  std::string magic(4, '\0');
  std::ifstream{std::filesystem::path{folder} / zone}.read(magic.data(), std::ssize(magic));
  return magic == "TZif";
}

// If glibc cannot resolve TZ, it silently uses UTC. That is right only for the names of UTC.
bool is_zone_missing() {
  constexpr std::array<std::string_view, 10> kNamesOfUtc{
      "", "Z", "UTC", "utc", "UCT", "Universal", "Zulu", "GMT", "gmt", "Greenwich"};
  const char* const value = ::secure_getenv("TZ");
  std::string_view zone = value == nullptr ? "" : value;
  if (zone.starts_with(':')) zone.remove_prefix(1);
  const std::string_view name = zone.substr(zone.starts_with("Etc/") ? 4 : 0);
  return std::ranges::count(kNamesOfUtc, name) == 0 && !is_posix_zone(zone) && !has_zone_file(zone);
}

// The moments at which the local time equals `shown`, read as UTC. Around a change of the clocks
// there may be none or two.
std::set<Clock::Wall> local_moments(Clock::Wall shown) {
  ::tzset();
  std::set<Clock::Wall> moments;
  for (const auto distance : {std::chrono::hours{-24}, std::chrono::hours{24}}) {
    const std::chrono::seconds offset = offset_at(shown + distance);
    if (offset_at(shown - offset) == offset) moments.insert(shown - offset);
  }
  return moments;
}

struct TimeUnit {
  std::string_view names;  // each between blanks
  const char* go_name;
  std::int64_t factor;
};
constexpr std::array<TimeUnit, 5> kTimeUnits{{{" sec secs second seconds ", "s", 1},
                                              {" min mins minute minutes ", "m", 1},
                                              {" hr hrs hour hours ", "h", 1},
                                              {" d day days ", "h", 24},
                                              {" w week weeks ", "h", 168}}};

std::optional<std::chrono::nanoseconds> duration_of(std::string_view number,
                                                    std::string_view name) {
  if (number.empty() || name.empty()) return std::nullopt;
  const std::string word = std::string{" "}.append(name).append(" ");
  const auto unit = std::ranges::find_if(kTimeUnits, [&](const TimeUnit& known) {
    return known.names.find(word) != std::string_view::npos;
  });
  const bool is_go = unit == kTimeUnits.end();
  const std::int64_t factor = is_go ? 1 : unit->factor;
  const auto one = parse_go_duration(std::string{number}.append(is_go ? name : unit->go_name));
  if (!one || *one > std::chrono::nanoseconds::max() / factor) return std::nullopt;
  return *one * factor;
}

}  // namespace

std::optional<std::chrono::nanoseconds> parse_typed_duration(std::string_view text) {
  const auto take = [&](std::size_t end) {
    const std::string_view word = text.substr(0, end);
    text = trimmed(text.substr(word.size()));
    return word;
  };
  text = trimmed(text);
  std::chrono::nanoseconds sum{0};
  do {
    const std::string_view number = take(text.find_first_not_of("0123456789."));
    const auto part = duration_of(number, take(text.find_first_of("0123456789. ")));
    if (!part || *part > std::chrono::nanoseconds::max() - sum) return std::nullopt;
    sum += *part;
  } while (!text.empty());
  return sum;
}

Result<std::chrono::nanoseconds> parse_duration(std::string_view text) {
  auto of_go = parse_go_duration(text);
  if (of_go) return of_go;
  if (const auto typed = parse_typed_duration(text)) return *typed;
  return of_go;
}

Result<Clock::Wall> parse_typed_time(std::string_view typed, Clock::Wall now) {
  const std::string plain = plain_form(trimmed(typed));
  if (const auto age = parse_age(plain)) return now - *age;
  if (const auto unix_time = parse_unix_time(plain)) return *unix_time;
  const std::string rewritten = with_iso_date(with_date_of_day(with_separators(plain), now), now);
  const std::string_view text = rewritten;
  const auto wrong = [&](const char* why) {
    return Error{Code::invalid_argument, go_quoted(trimmed(typed)) + why};
  };
  const char* const no_time =
      " is not a valid date and time: write 14:05, '2026-12-24 14:05', '2026-12-24 14:05:30 +0100' "
      "or '10 minutes ago'";
  const bool is_date = text.size() == kDateBytes;
  if (!is_date && text.find_first_of(" Tt") != kDateBytes) return wrong(no_time);
  const std::string_view rest = is_date ? "00:00" : trimmed(text.substr(kDateBytes + 1));
  std::string clock{rest.substr(0, rest.find_first_not_of("0123456789:."))};
  const std::string_view zone = trimmed(rest.substr(clock.size()));
  if (clock.find(':') == 1) clock.insert(0, "0");
  if (clock.size() == kMinuteBytes) clock += ":00";

  const bool is_local = zone.empty() || is_zone_name(zone);
  const std::string offset = zone_of(is_local ? "" : zone);
  // parse_rfc3339() would take "14:05:3" for 14:05:03, and "-123456" for an offset with seconds.
  const std::size_t clock_bytes = std::min(clock.find('.'), clock.size());
  if (clock_bytes != kSecondBytes || offset.size() > kOffsetBytes) return wrong(no_time);
  const auto time = parse_rfc3339(std::string{text.substr(0, kDateBytes)} + 'T' + clock + offset);
  // The edges of the clock's range would overflow with an offset.
  if (!time || text < "1970" || text > "2200") return wrong(no_time);
  if (!is_local) return *time;
  if (is_zone_missing()) {
    return wrong(
        " needs the offset from UTC, such as +0100: this system lacks the time zone in TZ");
  }
  std::set<Clock::Wall> moments = local_moments(*time);
  if (!zone.empty()) {
    std::erase_if(moments, [&](Clock::Wall each) { return zone != local_parts(each).tm_zone; });
    if (moments.empty()) {
      return wrong(" is not in the local time zone: write the offset from UTC, such as +0100");
    }
  }
  if (moments.size() == 1) return *moments.begin();
  return wrong(moments.empty()
                   ? " did not occur in this time zone, because the clocks changed"
                   : " occurred twice in this time zone: add the offset from UTC, such as +0100");
}

std::string local_time(Clock::Wall time) {
  const std::tm parts = local_parts(time);
  char text[40];
  return {text, std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S %z", &parts)};
}

}  // namespace quorate
