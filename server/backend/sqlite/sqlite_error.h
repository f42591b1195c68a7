// The exception for failures of the backend's file.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

#include "common/result.h"

namespace quorate::backend {

// The message is the file's name, followed by SQLite's error text.
class SqliteError : public std::runtime_error {
 public:
  enum class Cause : std::uint8_t {
    busy,        // another process holds a lock; a retry may succeed
    full,        // the disk is full; a retry may succeed
    corrupt,     // the file holds what this server cannot have written
    unreadable,  // a read has failed; this says nothing about the file's content
    other,
  };
  explicit SqliteError(const std::string& message, Cause cause = Cause::other)
      : std::runtime_error{message}, cause_{cause} {}

  [[nodiscard]] Cause cause() const { return cause_; }
  // For a client whose read has failed.
  [[nodiscard]] Error as_failed_read() const {
    const bool is_lost = cause_ == Cause::corrupt || cause_ == Cause::unreadable;
    return {is_lost ? Code::data_loss : Code::unavailable,
            std::string{"reading the backend failed: "} + what()};
  }

 private:
  Cause cause_;
};

}  // namespace quorate::backend
