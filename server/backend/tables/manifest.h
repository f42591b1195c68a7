// The manifest says what the backend must contain. SQLite has no checksums: after a lost write or a
// flipped bit, a page can look valid and still lack rows or hold old ones. So each transaction also
// writes one line under the key `quorate_moment` of `meta`:
//
//   applied last_row buckets term meta v2 times rows heads origin crc
//
// All are decimal numbers. `rows` and `heads` are -1 while they are unknown. `crc` covers the text
// before it, and a later release may add numbers there. A transaction updates the checksums by what
// it removes and adds, and never computes them anew: that would make corruption look right.
//
// A file that release 0.2 wrote last has only the first three numbers. One that 0.1 wrote last has
// no line, or the word "void". Neither is corruption: the next write adopts what it finds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "server/backend/tables/row_checksum.h"
#include "server/backend/tables/schema.h"

namespace quorate::backend {

inline constexpr std::string_view kManifestKey = "quorate_moment";

// Each is a sum of checksums, so a change can update it.
struct TableSums {
  std::uint32_t buckets = 0;  // without `meta`
  std::uint32_t meta = 0;     // without the applied index, the term and the manifest
  std::uint32_t v2 = 0;
  std::uint32_t times = 0;

  void add(replica::Bucket bucket, std::string_view key, std::string_view value);
  void subtract(replica::Bucket bucket, std::string_view key, std::string_view value);
};

struct Manifest {
  Index applied{};
  Term term{};
  RowNumber last_row{};
  TableSums sums{};
  std::optional<RowSum> rows{};
  std::optional<RowSum> heads{};  // of the rows without their values (row_tally.h)
  // The member that wrote the file's first row. A copy keeps it. 0: unknown.
  MemberId origin{};
};

// All functions throw SqliteError.

// True if this release or a later one has ever written to the file.
[[nodiscard]] bool had_manifest(Database& database);
// True if an operator has replaced the manifest with "accept", to go on with incomplete data.
[[nodiscard]] bool is_accepted(Database& database);
// Nothing if an earlier release has written last. Throws if the manifest itself is corrupt.
[[nodiscard]] std::optional<Manifest> read_manifest(Database& database);
// For a file without a manifest: describes its content, except for the rows' sum, and creates the
// triggers. Requires: a write transaction that stores the result.
[[nodiscard]] Manifest begin_manifest(Database& database);
// Sets `last_row`, and stores the manifest. Requires: a write transaction.
void write_manifest(Database& database, Manifest& manifest);
// Afterwards the file counts as one that an earlier release has written.
void void_manifest(Database& database);

// Says how the tables besides `revisions` differ from the manifest, if they do. Reads them all.
[[nodiscard]] std::optional<std::string> find_table_mismatch(Database& database);
// Throws if there is such a difference, or if the newest rows are missing.
void verify_tables(Database& database);

// The sum that the rows must have. Nothing if it is unknown, or may be stale.
[[nodiscard]] std::optional<RowSum> trusted_row_sum(Database& database);
// The content of the table `row_sum`, unless it is known to be stale.
[[nodiscard]] std::optional<RowSum> stored_row_sum(Database& database);

}  // namespace quorate::backend
