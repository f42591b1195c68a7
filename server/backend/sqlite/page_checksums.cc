#include "server/backend/sqlite/page_checksums.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>

#include "common/crc32c.h"
#include "common/ensure.h"
#include "common/fs/descriptor.h"
#include "common/fs/read_buffer.h"
#include "common/text/go_text.h"
#include "server/backend/sqlite/sqlite_error.h"

namespace quorate::backend {

void PageChecksums::note_write(std::uint64_t offset, std::string_view page) {
  if (page_bytes_ == 0) page_bytes_ = page.size();
  ENSURE(page.size() == page_bytes_);
  const std::size_t number = offset / page_bytes_;
  // SQLite skips some pages for now, and its lock page for good. The file has zeros there.
  if (number > checksums_.size()) checksums_.resize(number, crc32c(0, std::string(page_bytes_, 0)));
  if (number == checksums_.size()) checksums_.emplace_back();
  checksums_[number] = crc32c(0, page);
  if (number < read_pages_) rewritten_.insert(number);
}

bool PageChecksums::contradict(std::uint64_t offset, std::string_view bytes) const {
  return bytes.size() == page_bytes_ && checksums_.at(offset / page_bytes_) != crc32c(0, bytes);
}

bool PageChecksums::read_back(const std::string& path, std::size_t bytes_max) {
  constexpr std::size_t kPagesPerRead = 64;
  const Descriptor file = Descriptor::open(path, O_RDONLY);
  if (!file.is_open()) throw SqliteError{path + ": " + go_errno(errno)};
  ReadBuffer buffer;
  const auto check = [&](std::size_t first, std::size_t count) {
    buffer.resize(count * page_bytes_);
    const auto size = read_all_at(file.get(), first * page_bytes_, buffer);
    if (!size) throw SqliteError{path + ": " + go_errno(errno)};
    for (std::size_t at = 0; at < buffer.size(); at += page_bytes_) {
      const std::string_view page{buffer.data() + at, page_bytes_};
      if (at + page_bytes_ <= *size && !contradict(first * page_bytes_ + at, page)) continue;
      throw SqliteError{path + " does not hold what was written to it; check the disk"};
    }
  };
  for (std::size_t bytes = 0; bytes < bytes_max; bytes += buffer.size()) {
    if (read_pages_ < checksums_.size()) {
      const std::size_t count = std::min(kPagesPerRead, checksums_.size() - read_pages_);
      check(read_pages_, count);
      read_pages_ += count;
    } else if (!rewritten_.empty()) {
      check(rewritten_.extract(rewritten_.begin()).value(), 1);
    } else {
      return true;
    }
  }
  return false;
}

}  // namespace quorate::backend
