// Reads a bbolt file, the format of etcd's snapshots. The file is untrusted, so all content is
// checked before use. Memory stays small (the file is mapped, a walk keeps one bit per page), and
// the work is bounded by the size of the file.
//
// A page of the map that the disk cannot deliver reads as zeros, even if it was intact a moment ago
// (common/sys/bus_guard.h). So callers never see the map. They get copies, which were checked after
// they were made.
//
// All errors about the content have Code::data_loss. After a failed read, every call fails with
// Code::unavailable.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/boltfile/format.h"
#include "common/boltfile/meta.h"
#include "common/boltfile/page.h"
#include "common/fs/mapped_file.h"
#include "common/function_ref.h"
#include "common/result.h"

namespace quorate::boltfile {

class Cursor;
class PageClaims;

struct Pair {
  std::string_view key;
  std::string_view value;
  bool is_bucket = false;  // if true, the value locates the bucket's pages
};

// A tree of pairs. A Bucket may be copied, and is valid while its File is open and not moved.
class Bucket {
 public:
  // In key order, from the first pair on.
  [[nodiscard]] Cursor cursor() const;
  Result<std::optional<std::string>> find(std::string_view key) const;
  // The greatest key, nothing if the bucket is empty.
  Result<std::optional<std::string>> last_key() const;

 private:
  friend class Cursor;
  friend class File;
  Bucket(const class File& file, PageId root, std::string_view inline_page)
      : file_{&file}, root_{root}, inline_page_{inline_page} {}
  Result<Page> root_page(PageClaims* claims) const;
  // These two return views of the map, which are not checked.
  using Found = Result<std::optional<std::string_view>>;
  Found find_in_map(std::string_view key) const;
  Found last_key_in_map() const;
  Result<std::optional<std::string>> checked_copy(const Found& found) const;

  const File* file_;
  PageId root_;                   // 0: the bucket is inline
  std::string_view inline_page_;  // the page of an inline bucket
};

// Thread: none; constant after open, any thread may read.
class File {
 public:
  // The file may have a trailer (trailer.h) or other bytes after its pages. Fails with the errors
  // of parse_meta(), or if the file is shorter than its meta page says.
  static Result<File> open(const std::filesystem::path& path);

  [[nodiscard]] std::uint32_t page_bytes() const { return meta_.page_bytes; }
  [[nodiscard]] std::uint64_t page_count() const { return meta_.high_water; }
  // The size of the pages, without a trailer. `snapshot status` prints this size.
  [[nodiscard]] std::uint64_t database_bytes() const { return page_count() * page_bytes(); }
  [[nodiscard]] std::uint64_t transaction() const { return meta_.transaction; }

  // The root bucket. Each of its pairs is a bucket.
  [[nodiscard]] Bucket root() const { return {*this, meta_.root, {}}; }
  // Nothing when there is no bucket of that name.
  Result<std::optional<Bucket>> bucket(std::string_view name) const;
  // The bucket that a pair of root() stands for. It is valid as long as the pair's views are.
  // Nested buckets are refused; etcd has none.
  Result<Bucket> bucket_of(const Pair& pair) const;

  // Walks the whole file. Checks that each page is reached only once and stays within its parent's
  // bounds, and that keys are in order. If there is a freelist, also checks that each page is
  // either in use or free.
  [[nodiscard]] Status check() const;

  // The figures that `snapshot status` prints: a CRC-32C over each bucket's name, keys and values,
  // and the number of pairs.
  struct Digest {
    std::uint32_t crc = 0;
    std::uint64_t pairs = 0;
  };
  // Makes the checks of check() in the same walk, and shows each pair to `visit`.
  using Visit = FunctionRef<Status(std::string_view bucket, const Pair& pair)>;
  Result<Digest> digest(Visit visit) const;
  Result<Digest> digest() const;

 private:
  friend class Bucket;
  friend class Cursor;
  File(std::filesystem::path path, MappedFile mapped)
      : path_{std::move(path)}, mapped_{std::move(mapped)} {}

  Status read_meta();
  // Fails unless all bytes that were read so far came from the file. Its error takes precedence,
  // because the zeros of a failed read also look like corruption.
  [[nodiscard]] Status check_reads() const;
  // The bytes of page `id` with its overflow pages. Claims those pages if `claims` is given.
  Result<std::string_view> page_span(PageId id, PageClaims* claims) const;
  Result<Page> page(PageId id, PageClaims* claims) const;
  // Visits the pair of each bucket in root(), and then the bucket's own pairs.
  [[nodiscard]] Status walk(Visit visit) const;
  [[nodiscard]] Status check_freelist(PageClaims& claims) const;

  std::filesystem::path path_;
  MappedFile mapped_;
  Meta meta_;
  std::optional<std::size_t> last_nonzero_;  // the offset of the pages' last byte that is not 0
};

}  // namespace quorate::boltfile
