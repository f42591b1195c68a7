#include "server/backend/sqlite/scan_files.h"

#include <array>
#include <cstdint>
#include <cstring>

#include <sqlite3.h>

#include "server/backend/sqlite/retrying_files.h"
#include "server/backend/sqlite/vfs_layer.h"

namespace quorate::backend {
namespace {

// SQLite's default VFS is made for reads of one page, and this is the largest page size
// (https://sqlite.org/limits.html). A read of 128 KB would return nothing.
constexpr int kScanBytes = 64 * 1024;
// A scan also steps back: the pages of a long value lie before the leaf that refers to them.
constexpr std::size_t kScanBlocks = 4;
constexpr std::uint64_t kNoBlock = ~std::uint64_t{0};

// A file of the VFS (https://sqlite.org/vfs.html). SQLite allocates the memory for this struct and,
// right after it, for the default VFS's file, which does the I/O.
//
// The file is read in aligned blocks, so no two reads overlap. Block n has the place
// n % kScanBlocks. It stays valid until the transaction ends, because other connections write their
// changes to the write-ahead file (https://sqlite.org/wal.html). Each transaction begins by taking
// a lock, which drops all blocks.
struct ScanFile {
  sqlite3_file base;                              // must be first: SQLite knows only this member
  std::uint64_t read_end;                         // where the last read ended
  std::array<std::uint64_t, kScanBlocks> blocks;  // the number of the block in each place
  char* bytes;                                    // kScanBytes for each place, from sqlite3_malloc

  sqlite3_file* real() { return reinterpret_cast<sqlite3_file*>(this + 1); }
};

ScanFile& scan_file(sqlite3_file* file) {
  return *reinterpret_cast<ScanFile*>(file);
}

// Reads ahead only while the requested pages lie close together. A scan of sizes skips the pages of
// long values, and reading those would be wasted. If a block cannot be read whole, as at the end of
// the file, the page is read alone, and only its own error counts.
int read_scanned(sqlite3_file* base, void* into, int count, sqlite3_int64 at) {
  ScanFile& file = scan_file(base);
  const auto offset = static_cast<std::uint64_t>(at);
  const auto size = static_cast<std::size_t>(count);
  const bool goes_on = offset >= file.read_end && offset < file.read_end + kScanBytes;
  file.read_end = offset + size;
  const auto read = [real = file.real()](void* to, int bytes, std::uint64_t from) {
    return real->pMethods->xRead(real, to, bytes, static_cast<sqlite3_int64>(from));
  };
  const std::uint64_t block = offset / kScanBytes;
  const std::size_t within = offset % kScanBytes;
  std::uint64_t& held = file.blocks[block % kScanBlocks];
  char* const place = file.bytes + block % kScanBlocks * kScanBytes;
  if (held != block && goes_on) {
    held = read(place, kScanBytes, offset - within) == SQLITE_OK ? block : kNoBlock;
  }
  if (held != block || within + size > kScanBytes) return read(into, count, offset);
  std::memcpy(into, place + within, size);
  return SQLITE_OK;
}

template <auto Method, class... Args>
auto pass_on(sqlite3_file* base, Args... args) {
  sqlite3_file* const real = scan_file(base).real();
  return (real->pMethods->*Method)(real, args...);
}

template <auto Method, class... Args>
int forget_and_pass_on(sqlite3_file* base, Args... args) {
  scan_file(base).blocks.fill(kNoBlock);
  return pass_on<Method>(base, args...);
}

int close_scanned(sqlite3_file* base) {
  ScanFile& file = scan_file(base);
  const int closed = file.real()->pMethods->xClose(file.real());
  sqlite3_free(file.bytes);
  return closed;
}

using Methods = sqlite3_io_methods;

const Methods kScanMethods{
    .iVersion = 2,  // no mapped memory
    .xClose = close_scanned,
    .xRead = read_scanned,
    .xWrite = forget_and_pass_on<&Methods::xWrite, const void*, int, sqlite3_int64>,
    .xTruncate = forget_and_pass_on<&Methods::xTruncate, sqlite3_int64>,
    .xSync = pass_on<&Methods::xSync, int>,
    .xFileSize = pass_on<&Methods::xFileSize, sqlite3_int64*>,
    .xLock = forget_and_pass_on<&Methods::xLock, int>,
    .xUnlock = forget_and_pass_on<&Methods::xUnlock, int>,
    .xCheckReservedLock = pass_on<&Methods::xCheckReservedLock, int*>,
    .xFileControl = pass_on<&Methods::xFileControl, int, void*>,
    .xSectorSize = pass_on<&Methods::xSectorSize>,
    .xDeviceCharacteristics = pass_on<&Methods::xDeviceCharacteristics>,
    .xShmMap = pass_on<&Methods::xShmMap, int, int, int, void volatile**>,
    .xShmLock = forget_and_pass_on<&Methods::xShmLock, int, int, int>,
    .xShmBarrier = pass_on<&Methods::xShmBarrier>,
    .xShmUnmap = pass_on<&Methods::xShmUnmap, int>,
    .xFetch = nullptr,
    .xUnfetch = nullptr,
};

sqlite3_vfs* vfs_below_scans() {
  return sqlite3_vfs_find(retrying_files());
}

int open_scanned(sqlite3_vfs* /*files*/, const char* name, sqlite3_file* base, int flags,
                 int* flags_out) {
  sqlite3_vfs* const system = vfs_below_scans();
  // Only the main file gets read-ahead. The default VFS handles the write-ahead file.
  if ((flags & SQLITE_OPEN_MAIN_DB) == 0) {
    return system->xOpen(system, name, base, flags, flags_out);
  }
  ScanFile& file = scan_file(base);
  file.base.pMethods = nullptr;  // SQLite must not close the file if opening fails
  const int opened = system->xOpen(system, name, file.real(), flags, flags_out);
  if (opened != SQLITE_OK) return opened;
  file.bytes = static_cast<char*>(sqlite3_malloc64(kScanBlocks * kScanBytes));
  if (file.bytes == nullptr) {
    file.real()->pMethods->xClose(file.real());
    return SQLITE_NOMEM;
  }
  file.base.pMethods = &kScanMethods;
  file.read_end = 0;
  file.blocks.fill(kNoBlock);
  return SQLITE_OK;
}

}  // namespace

const char* scan_files() {
  static const sqlite3_vfs& base = *vfs_below_scans();
  static VfsLayer layer{"scan", base, sizeof(ScanFile) + static_cast<std::size_t>(base.szOsFile),
                        open_scanned};
  return layer.name();
}

}  // namespace quorate::backend
