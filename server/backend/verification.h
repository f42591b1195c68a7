// Verifies a whole backend: every checksum, the manifest, and SQLite's own structure.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "common/id.h"

namespace quorate::backend {

class Database;

// All throw SqliteError. Requires: the connection sees one state of the file meanwhile.
void run_integrity_check(Database& database, const char* pragma);
void verify_structure(Database& database);
void verify_backend(Database& database);

struct Verification {
  enum class Outcome : std::uint8_t {
    intact,
    corrupt,     // two readings in a row have found that
    unreadable,  // a read has failed, which says nothing about the content
    unknown,     // a lock, a cancellation or a lack of resources
  };
  Outcome outcome = Outcome::unknown;
  std::string finding{};  // unless it is intact
  MemberId origin{};      // see Manifest
};

// Reads the file on a new connection. Others may write meanwhile.
// Ends soon after any thread sets `is_cancelled`.
[[nodiscard]] Verification verify_file(const std::string& path,
                                       const std::atomic<bool>& is_cancelled);

}  // namespace quorate::backend
