// The events of a JSON or YAML parser.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/result.h"

namespace quorate::ctl::transfer {

inline constexpr std::size_t kNestingMax = 100;  // of lists and objects

// Aliases and --flatten repeat text. They may grow a file to 64 MiB, or else by a factor of 100.
[[nodiscard]] constexpr bool has_grown_too_much(std::uint64_t bytes, std::uint64_t given_bytes) {
  return bytes > std::uint64_t{64} << 20 && bytes > 100 * given_bytes;
}

// After an error, no more events may come.
class Events {
 public:
  virtual ~Events() = default;

  virtual Status begin_list(std::uint64_t line) = 0;
  virtual Status end_list() = 0;
  virtual Status begin_object(std::uint64_t line) = 0;
  virtual Status end_object() = 0;
  // The name of a member, or a value. Numbers and booleans come as they were typed.
  virtual Status text(std::string text, std::uint64_t line) = 0;
  virtual Status null(std::uint64_t line) = 0;
  virtual void end_document() = 0;  // only in YAML
};

}  // namespace quorate::ctl::transfer
