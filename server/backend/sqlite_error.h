// How work on the table's file fails.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

namespace quorate::backend {

// What SQLite said, behind the name of the file.
class SqliteError : public std::runtime_error {
 public:
  enum class Cause : std::uint8_t {
    busy,  // another process holds a lock: the same may succeed later
    full,  // the disk has no room: likewise
    other,
  };
  explicit SqliteError(const std::string& sentence, Cause cause = Cause::other)
      : std::runtime_error{sentence}, cause_{cause} {}

  [[nodiscard]] Cause cause() const { return cause_; }

 private:
  Cause cause_;
};

}  // namespace quorate::backend
