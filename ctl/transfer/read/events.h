// The events of a JSON or YAML parser.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/result.h"

namespace quorate::ctl::transfer {

inline constexpr std::size_t kNestingMax = 100;  // of lists and objects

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
