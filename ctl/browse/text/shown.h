// Keys and values as the commands print them. No control character of theirs is printed as it is,
// also not into a pipe, which may end at a terminal.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <string>
#include <string_view>

#include "common/json/writer.h"
#include "ctl/browse/text/origin.h"

namespace quorate::ctl::browse {

// True for UTF-8 without a zero byte.
[[nodiscard]] bool is_text(std::string_view value);

// A line of a value, without its line end. It is quoted if it has a character that does not show.
[[nodiscard]] std::string shown_line(std::string_view line);

// "1 key", "2 keys"
[[nodiscard]] std::string counted(std::int64_t count, std::string_view noun);

// These two take a Unix time, or 0 if the time is unknown.
// "2026-12-24 14:05:07 +0100" or "unknown"
[[nodiscard]] std::string time_text(std::int64_t time);
// "2026-12-24T13:05:07Z" or null
[[nodiscard]] json::Raw time_json(std::int64_t time);

// "bob", "(lease-expiry)", ... A name is quoted if it has a blank, or could be taken for the
// others.
[[nodiscard]] std::string author_word(const Origin& origin);
// "by bob", "by lease expiry", ...
[[nodiscard]] std::string author_phrase(const Origin& origin);
// Adds "author", the kind, and "user", the name or null.
void add_author(const Origin& origin, json::Object& out);

struct Style {
  bool is_json = false;
  bool is_hex = false;

  // One line. It is quoted if it has a character that does not show, or begins with a quote.
  [[nodiscard]] std::string key(std::string_view bytes) const;
  // Prints each line of the value after `margin`. Long binary data is described instead.
  void print_value(std::string_view value, std::string_view margin, std::ostream& out) const;
};

// An empty object that escapes every character that does not show.
[[nodiscard]] inline json::Object shown_object() {
  return json::Object{json::Escape::go_and_invisible};
}

// Adds nothing for 0. "lease" is a number, which jq and JavaScript round. "lease_hex" is the id as
// the commands take it.
void add_lease(std::int64_t lease, json::Object& out);

// Prints an object that begins with an array, one element at a time: {"NAME":[...],...}
class JsonList {
 public:
  // `out` must outlive the list. Nothing is printed before the first add() or end().
  JsonList(std::string_view name, std::ostream& out);

  void add(const json::Object& element);
  // Requires: `members` is an object with at least one member. They follow the array.
  void end(const json::Object& members);

 private:
  std::ostream& out_;
  std::string head_;  // empty once it is printed
};

}  // namespace quorate::ctl::browse
