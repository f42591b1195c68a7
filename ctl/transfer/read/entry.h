// One key, as a file holds it, and the errors that both shapes of a file share.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "common/result.h"

namespace quorate::ctl::transfer {

struct Entry {
  std::string key;
  std::string value;
  std::int64_t ttl_seconds = 0;  // 0 = the key gets no lease
  std::uint64_t line = 0;        // where the entry begins in a file that was read
  bool had_lease = false;        // the file names a lease, but not the time that it had left
  // A key of a later layer replaces that of an earlier one; within a layer it is an error. A layer
  // is a YAML document, or one setting of a .properties or .env file.
  std::uint64_t layer = 0;
  bool is_null = false;           // the file has a name without a value
  bool has_variable = false;      // the value has a ${NAME} that other programs would expand
  bool has_shell_syntax = false;  // such as a blank or a semicolon outside quotes
  std::uint64_t document = 0;     // `---` begins a new one in YAML, and `#---` in .properties
  bool is_deletion = false;       // the key is to be deleted; see stale_items.h
};

// Receives entries one by one. An error stops the caller.
using TakeEntry = std::function<Status(Entry&&)>;

// An error in the content of a file: "line 7: WHY".
[[nodiscard]] Error bad_line(std::uint64_t line, std::string_view why);
// Requires: bad_line() has made the error.
[[nodiscard]] std::pair<std::uint64_t, std::string> parts_of_bad_line(const Error& error);
[[nodiscard]] Error null_value(std::uint64_t line, const std::string& name);
[[nodiscard]] Error null_name(std::uint64_t line);
[[nodiscard]] Error nested_name(std::uint64_t line);
[[nodiscard]] Error nested_too_deeply(std::uint64_t line);

// A key or a name for a message: in quotes, with escapes, and cut if it is long.
[[nodiscard]] std::string quoted_name(const std::string& name);

}  // namespace quorate::ctl::transfer
