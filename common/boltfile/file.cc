#include "common/boltfile/file.h"

#include <utility>

#include "common/boltfile/cursor.h"
#include "common/boltfile/page_claims.h"
#include "common/crc32c.h"

namespace quorate::boltfile {
namespace {

Error corrupt(const std::string& what) {
  return {Code::data_loss, what};
}

Error corrupt_page(PageId id, const std::string& what) {
  return corrupt("page " + std::to_string(id) + ": " + what);
}

// Calls `visit` for the pairs of a bucket in order, until it fails.
template <class Visitor>
Status for_each(Cursor cursor, Visitor visit) {
  for (;;) {
    const auto pair = cursor.next();
    if (!pair) return pair.error();
    if (!*pair) return {};
    const Status visited = visit(**pair);
    if (!visited) return visited;
  }
}

}  // namespace

Result<File> File::open(const std::filesystem::path& path) {
  auto mapped = MappedFile::open(path);
  if (!mapped) return mapped.error();
  File file{path, std::move(*mapped)};
  const Status read = file.read_meta();
  if (const Status checked = file.check_reads(); !checked) return checked.error();
  if (!read) return read.error();
  return file;
}

Status File::read_meta() {
  const auto meta = choose_meta(mapped_.bytes());
  if (!meta) return meta.error();
  meta_ = *meta;
  if (page_count() > kPagesMax) return corrupt("the file claims to have too many pages");
  if (database_bytes() > mapped_.bytes().size()) {
    return corrupt("the file is shorter than its pages");
  }
  const std::size_t last = mapped_.bytes().substr(0, database_bytes()).find_last_not_of('\0');
  if (last != std::string_view::npos) last_nonzero_ = last;
  return {};
}

// If a file is truncated within a page, the rest of that page reads as zeros without any signal, so
// the map stays valid. But every truncation that loses data also clears the last nonzero byte.
Status File::check_reads() const {
  const std::string_view bytes = mapped_.bytes();
  if (bytes.empty()) return {};
  if (mapped_.is_valid() && (!last_nonzero_ || bytes[*last_nonzero_] != '\0')) return {};
  return Error{Code::unavailable, "a read of " + path_.string() +
                                      " failed: the disk has an error, or the file was changed "
                                      "meanwhile. Check the disk, and try again"};
}

Result<std::string_view> File::page_span(PageId id, PageClaims* claims) const {
  if (id < 2 || id >= page_count()) return corrupt_page(id, "not a page of the file");
  const std::string_view from_here =
      mapped_.bytes().substr(id * page_bytes(), (page_count() - id) * page_bytes());
  const Head head = load_head(from_here);
  if (head.id != id) return corrupt_page(id, "has the header of page " + std::to_string(head.id));
  const std::uint64_t span = std::uint64_t{head.overflow} + 1;
  if (span > page_count() - id) return corrupt_page(id, "reaches past the end of the file");
  if (claims != nullptr && !claims->claim(id, span)) {
    return corrupt_page(id, "reachable more than once");
  }
  return from_here.substr(0, span * page_bytes());
}

Result<Page> File::page(PageId id, PageClaims* claims) const {
  const auto span = page_span(id, claims);
  if (!span) return span.error();
  auto page = Page::parse(*span);
  if (!page) return corrupt_page(id, page.error().message);
  return page;
}

Result<std::optional<Bucket>> File::bucket(std::string_view name) const {
  const auto value = root().find_in_map(name);
  if (const Status checked = check_reads(); !checked) return checked.error();
  if (!value) return value.error();
  if (!*value) return std::optional<Bucket>{};
  auto bucket = bucket_of({name, **value, true});
  if (!bucket) return bucket.error();
  return std::optional<Bucket>{*bucket};
}

Result<Bucket> File::bucket_of(const Pair& pair) const {
  if (!pair.is_bucket) return corrupt("a key outside any bucket");
  if (pair.value.size() < kBucketHeadBytes) return corrupt("a bucket's value is too short");
  const auto root = load<std::uint64_t>(pair.value, 0);
  return Bucket{*this, root, root == 0 ? pair.value.substr(kBucketHeadBytes) : std::string_view{}};
}

Status File::check() const {
  return walk([](std::string_view, const Pair&) { return Status{}; });
}

Status File::walk(Visit visit) const {
  const auto claims = std::make_shared<PageClaims>(page_count());
  const Status walked = for_each(Cursor{root(), claims}, [&](const Pair& pair) -> Status {
    const auto bucket = bucket_of(pair);
    if (!bucket) return bucket.error();
    if (Status visited = visit({}, pair); !visited) return visited;
    return for_each(Cursor{*bucket, claims}, [&](const Pair& inner) -> Status {
      if (inner.is_bucket) return corrupt("a nested bucket");
      return visit(pair.key, inner);
    });
  });
  if (!walked || meta_.freelist == kNoFreelist) return walked;
  const Status listed = check_freelist(*claims);
  const Status checked = check_reads();
  return checked ? listed : checked;
}

Status File::check_freelist(PageClaims& claims) const {
  const auto span = page_span(meta_.freelist, &claims);
  if (!span) return span.error();
  const Head head = load_head(*span);
  if (head.flags != kFreelistFlag) return corrupt("the freelist page has the wrong type");
  const std::string_view ids = span->substr(kHeadBytes);
  const bool is_long = head.count == kManyFreePages;
  const std::uint64_t count = is_long ? load<std::uint64_t>(ids, 0) : head.count;
  const std::uint64_t space = ids.size() / sizeof(PageId) - (is_long ? 1 : 0);
  if (count > space) return corrupt("the freelist is longer than its page");
  for (std::uint64_t i = 0; i < count; ++i) {
    const auto id = load<std::uint64_t>(ids, (i + (is_long ? 1 : 0)) * sizeof(PageId));
    if (id < 2 || id >= page_count()) return corrupt_page(id, "free, but outside the file");
    if (!claims.claim(id, 1)) return corrupt_page(id, "free and in use");
  }
  for (PageId id = 2; id < page_count(); ++id) {
    if (!claims.has(id)) {
      return corrupt_page(id, "neither free nor in use");
    }
  }
  return {};
}

Result<File::Digest> File::digest() const {
  return digest([](std::string_view, const Pair&) { return Status{}; });
}

Result<File::Digest> File::digest(Visit visit) const {
  Digest digest;
  const Status walked = walk([&](std::string_view bucket, const Pair& pair) -> Status {
    digest.crc = crc32c(digest.crc, pair.key);
    if (pair.is_bucket) return {};
    digest.crc = crc32c(digest.crc, pair.value);
    ++digest.pairs;
    return visit(bucket, pair);
  });
  if (!walked) return walked.error();
  return digest;
}

}  // namespace quorate::boltfile
