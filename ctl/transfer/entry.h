// One key, as a file holds it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "common/result.h"

namespace quorate::ctl::transfer {

struct Entry {
  std::string key;
  std::string value;
  std::int64_t ttl_seconds = 0;  // 0 = the key has no lease
  std::uint64_t line = 0;        // where the entry begins in a file that was read
};

// Receives entries one by one. An error stops the caller.
using TakeEntry = std::function<Status(Entry&&)>;

// An error in the content of a file: "line 7: WHY".
[[nodiscard]] inline Error bad_line(std::uint64_t line, std::string_view why) {
  return {Code::invalid_argument, "line " + std::to_string(line) + ": " + std::string{why}};
}

}  // namespace quorate::ctl::transfer
