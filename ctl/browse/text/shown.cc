#include "ctl/browse/text/shown.h"

#include <algorithm>
#include <array>
#include <ostream>
#include <utility>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/printable.h"
#include "common/text/rfc3339.h"
#include "common/text/typed_time.h"
#include "common/text/utf8.h"
#include "ctl/shell/text/text.h"

namespace quorate::ctl::browse {
namespace {

constexpr std::size_t kQuotedBinaryBytesMax = 64;

enum class Tabs : bool { hidden, shown };

bool shows_as_it_is(std::string_view text, Tabs tabs) {
  if (text.ends_with(' ') || text.ends_with('\t')) return false;
  while (!text.empty()) {
    const std::size_t length = utf8_length(text);
    if (length == 0) return false;
    const char32_t character = utf8_character(text);
    if (!is_printable(character) && (character != '\t' || tabs == Tabs::hidden)) return false;
    text.remove_prefix(length);
  }
  return true;
}

struct AuthorNames {
  const char* json;
  const char* word;
  const char* phrase;
};

const AuthorNames& names_of(Origin::Author author) {
  static constexpr std::array<AuthorNames, 5> kNames{{
      {"unknown", "(unknown)", "user unknown"},
      {"no_auth", "(no-auth)", "without authentication"},
      {"expiry", "(lease-expiry)", "by lease expiry"},
      {"user", "", ""},
      {"hidden", "(another-user)", "by another user"},
  }};
  return kNames.at(static_cast<std::size_t>(author));
}

}  // namespace

bool is_text(std::string_view value) {
  return is_utf8(value) && value.find('\0') == std::string_view::npos;
}

std::string shown_line(std::string_view line) {
  return shows_as_it_is(line, Tabs::shown) ? std::string{line} : go_quoted(line);
}

std::string counted(std::int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string time_text(std::int64_t time) {
  return time == 0 ? "unknown" : local_time(Clock::Wall{std::chrono::seconds{time}});
}

json::Raw time_json(std::int64_t time) {
  return {time == 0 ? "null" : json::text_of(rfc3339(Clock::Wall{std::chrono::seconds{time}}))};
}

std::string author_word(const Origin& origin) {
  if (origin.author != Origin::Author::user) return names_of(origin.author).word;
  const bool is_plain = origin.user.find_first_of(" (\"") == std::string::npos &&
                        shows_as_it_is(origin.user, Tabs::hidden);
  return is_plain ? origin.user : go_quoted(origin.user);
}

std::string author_phrase(const Origin& origin) {
  if (origin.author != Origin::Author::user) return names_of(origin.author).phrase;
  return "by " + author_word(origin);
}

void add_author(const Origin& origin, json::Object& out) {
  out.add("author", std::string_view{names_of(origin.author).json});
  if (origin.author == Origin::Author::user) {
    out.add("user", origin.user);
  } else {
    out.add("user", json::Raw{"null"});
  }
}

std::string Style::key(std::string_view bytes) const {
  if (is_hex) return hex_bytes(bytes);
  const bool is_plain =
      !bytes.empty() && bytes[0] != '"' && bytes[0] != ' ' && shows_as_it_is(bytes, Tabs::hidden);
  return is_plain ? std::string{bytes} : go_quoted(bytes);
}

void Style::print_value(std::string_view value, std::string_view margin, std::ostream& out) const {
  if (value.empty()) {
    out << margin << "\"\"\n";
  } else if (is_hex) {
    out << margin << hex_bytes(value) << '\n';
  } else if (is_text(value)) {
    while (!value.empty()) {
      const std::string_view line = value.substr(0, value.find('\n'));
      out << margin << shown_line(line) << '\n';
      value.remove_prefix(std::min(line.size() + 1, value.size()));
    }
  } else if (value.size() <= kQuotedBinaryBytesMax) {
    out << margin << go_quoted(value) << '\n';
  } else {
    out << margin << '(' << size_text(value.size()) << " of binary data)\n";
  }
}

void add_lease(std::int64_t lease, json::Object& out) {
  if (lease != 0) out.add("lease", lease).add("lease_hex", fmt::format("{:016x}", lease));
}

JsonList::JsonList(std::string_view name, std::ostream& out)
    : out_{out}, head_{fmt::format("{{\"{}\":[", name)} {}

void JsonList::add(const json::Object& element) {
  out_ << (head_.empty() ? "," : std::exchange(head_, "")) << element.text();
}

void JsonList::end(const json::Object& members) {
  out_ << head_ << "]," << members.text().substr(1) << '\n';
}

}  // namespace quorate::ctl::browse
