#include "common/text/typed_time.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <set>
#include <string>

#include "common/text/go_text.h"
#include "common/text/rfc3339.h"

namespace quorate {
namespace {

constexpr std::size_t kDateBytes = 10;
constexpr std::size_t kMinuteBytes = 5;  // "14:05"

std::string_view without_blanks(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  const std::size_t first = text.find_first_not_of(kBlanks);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(kBlanks) - first + 1);
}

// Converts a time zone to the form of RFC 3339.
std::string zone_of(std::string_view text) {
  if (text.empty() || text == "z" || text == "UTC" || text == "utc" || text == "GMT") return "Z";
  // Go prints the zone's name after the offset: "+0100 CET".
  const std::string_view name = without_blanks(text.substr(std::min(text.find(' '), text.size())));
  if (name.size() > 2 && std::ranges::all_of(name, [](char c) { return c >= 'A' && c <= 'Z'; })) {
    text = text.substr(0, text.find(' '));
  }
  std::string zone{text};
  if (zone.size() == 3) zone += "00";
  if (zone.size() == 5) zone.insert(3, ":");
  return zone;
}

// Rewrites "Thu, 24 Dec 2026 14:05:00 GMT" of HTTP and of `date -R` to begin with "2026-12-24".
std::string with_iso_date(const std::string& text) {
  std::tm parts{};
  const char* const rest = ::strptime(text.c_str(), "%a, %d %b %Y", &parts);
  if (rest == nullptr) return text;
  std::array<char, 16> date{};
  return std::string{date.data(), std::strftime(date.data(), date.size(), "%F", &parts)} + rest;
}

std::chrono::seconds offset_at(Clock::Wall time) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  return std::chrono::seconds{parts.tm_gmtoff};
}

// Rewrites "14:05", "today 14:05" and "yesterday" to begin with a date. The day is that of the zone
// after the time, or the local one.
std::string with_date_of_day(std::string_view text, Clock::Wall now) {
  const std::string_view word = text.substr(0, text.find(' '));
  const bool is_named = word == "today" || word == "yesterday";
  if (!is_named && text.find(':') > 2) return std::string{text};
  const std::string_view clock = without_blanks(text.substr(is_named ? word.size() : 0));
  const std::string_view zone =
      without_blanks(clock.substr(std::min(clock.find_first_not_of("0123456789:."), clock.size())));
  const auto midnight = parse_rfc3339("1970-01-02T00:00:00" + zone_of(zone));
  if (!midnight) return std::string{text};
  ::tzset();
  constexpr std::chrono::hours kDay{24};
  const auto offset = zone.empty() ? offset_at(now) : kDay - midnight->time_since_epoch();
  const Clock::Wall day = now + offset - kDay * (word == "yesterday" ? 1 : 0);
  return rfc3339(day).substr(0, kDateBytes).append(clock.empty() ? "" : " ").append(clock);
}

// If glibc finds no file for TZ=Europe/Berlin, it silently uses UTC under the name "Europe".
bool is_zone_missing() {
  ::tzset();
  const char* const value = ::secure_getenv("TZ");
  std::string_view zone = value == nullptr ? "" : value;
  if (zone.starts_with(':')) zone.remove_prefix(1);
  return zone.starts_with(std::string{::tzname[0]} + '/');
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
    text = without_blanks(text.substr(word.size()));
    return word;
  };
  text = without_blanks(text);
  std::chrono::nanoseconds sum{0};
  do {
    const std::string_view number = take(text.find_first_not_of("0123456789."));
    const auto part = duration_of(number, take(text.find_first_of("0123456789. ")));
    if (!part || *part > std::chrono::nanoseconds::max() - sum) return std::nullopt;
    sum += *part;
  } while (!text.empty());
  return sum;
}

Result<Clock::Wall> parse_typed_time(std::string_view typed, Clock::Wall now) {
  const std::string rewritten = with_iso_date(with_date_of_day(without_blanks(typed), now));
  const std::string_view text = rewritten;
  if (text == "now") return now;
  const auto age = parse_typed_duration(text.substr(0, text.rfind(" ago")));
  if (age && (text.ends_with(" ago") || text.rfind(" ago") == std::string_view::npos)) {
    return now - *age;
  }
  const auto wrong = [&](const char* why) {
    return Error{Code::invalid_argument, go_quoted(without_blanks(typed)) + why};
  };
  const char* const no_time =
      " is no date with a time of day: write 14:05, '2026-12-24 14:05', "
      "'2026-12-24 14:05:30 +0100' or '10 minutes ago'. A zone is UTC or an offset";
  const bool is_date = text.size() == kDateBytes;
  if (!is_date && text.find_first_of(" Tt") != kDateBytes) return wrong(no_time);
  const std::string_view rest = is_date ? "00:00" : without_blanks(text.substr(kDateBytes + 1));
  std::string clock{rest.substr(0, rest.find_first_not_of("0123456789:."))};
  const std::string_view zone = without_blanks(rest.substr(clock.size()));
  if (clock.find(':') == 1) clock.insert(0, "0");
  if (clock.size() == kMinuteBytes) clock += ":00";

  const auto time =
      parse_rfc3339(std::string{text.substr(0, kDateBytes)} + 'T' + clock + zone_of(zone));
  // The edges of the clock's range would overflow with an offset.
  if (!time || text < "1970" || text > "2200") return wrong(no_time);
  if (!zone.empty()) return *time;
  if (is_zone_missing()) {
    return wrong(
        " needs the offset from UTC, such as +0100: this system lacks the time zone in TZ");
  }
  const std::set<Clock::Wall> moments = local_moments(*time);
  if (moments.size() == 1) return *moments.begin();
  return wrong(moments.empty()
                   ? " did not occur in this time zone, because the clocks changed"
                   : " occurred twice in this time zone: add the offset from UTC, such as +0100");
}

std::string local_time(Clock::Wall time) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  char text[40];
  return {text, std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S %z", &parts)};
}

}  // namespace quorate
