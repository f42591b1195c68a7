// Streams the backend's file as it is at one moment, for a member that uses the same format:
//
//   the file from its 65,537th byte on
//   its first 65,536 bytes, or all of a shorter file
//   CRC-32C of both, 4 bytes, the lowest first
//
// The head comes last because SQLite writes the first page last. Without that page, no program
// mistakes an incomplete file for a database. The stream gets that far only if the file matches its
// manifest, and all rows match their checksums.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"
#include "server/backend/read/row_scan.h"
#include "server/backend/snapshot/snapshot_meta.h"
#include "server/backend/sqlite/page_sink.h"
#include "server/backend/sqlite/sqlite.h"

struct sqlite3_backup;

namespace quorate::backend {

inline constexpr std::size_t kBackendHeadBytes = 65'536;  // SQLite's largest page size
inline constexpr std::size_t kBackendChecksumBytes = 4;
// The CRC-32C of any data followed by its own CRC-32C is this constant.
inline constexpr std::uint32_t kCrcResidue = 0x48674bc7;

// Thread: one thread. Failures throw SqliteError.
class SqliteSnapshot {
 public:
  explicit SqliteSnapshot(const std::string& backend_path);
  ~SqliteSnapshot();
  SqliteSnapshot(const SqliteSnapshot&) = delete;
  SqliteSnapshot& operator=(const SqliteSnapshot&) = delete;

  [[nodiscard]] SnapshotMeta meta() { return meta_of(backend_); }
  [[nodiscard]] std::uint64_t bytes() const { return file_bytes_ + kBackendChecksumBytes; }
  // The next chunk, of about 128 KiB. Empty after the end.
  [[nodiscard]] std::string next();

 private:
  [[nodiscard]] bool take(std::uint64_t offset, std::string_view bytes);
  void copy_some();
  void check_rows(std::size_t bytes);
  void add_head();

  Database backend_;
  Transaction moment_;
  RowScan rows_{backend_, RowScan::Reads::bytes};
  std::uint64_t file_bytes_ = 0;
  std::string head_;
  std::string chunk_;
  std::uint64_t end_ = kBackendHeadBytes;  // the file offset after the last page that was received
  std::uint32_t hash_ = 0;
  PageSink sink_;
  sqlite3_backup* copy_ = nullptr;  // null: all was copied
};

}  // namespace quorate::backend
