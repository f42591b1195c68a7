#include "server/backend/snapshot/unnamed_file.h"

#include <cerrno>
#include <fcntl.h>
#include <string>
#include <system_error>
#include <unistd.h>

#include "common/ensure.h"

namespace quorate::backend {
namespace {

Error system_error(const char* what) {
  return {Code::unknown, std::string{what} +
                             " a temporary file failed: " + std::generic_category().message(errno)};
}

}  // namespace

Status UnnamedFile::create_in(const std::filesystem::path& directory) {
  ENSURE(!is_open());
  file_ = Descriptor::open(directory, O_TMPFILE | O_RDWR);
  if (is_open()) return {};
  if (errno != EOPNOTSUPP && errno != EISDIR) return system_error("creating");
  // The file system lacks O_TMPFILE. A crash between mkostemp() and unlink() leaves an empty file.
  std::string path = directory / "unnamed-XXXXXX";
  file_ = Descriptor{::mkostemp(path.data(), O_CLOEXEC)};
  if (!is_open()) return system_error("creating");
  ::unlink(path.c_str());
  return {};
}

Status UnnamedFile::append(std::string_view bytes) {
  ENSURE(is_open());
  if (!write_all(file_.get(), bytes)) return system_error("writing");
  // Left alone, the kernel would write gigabytes at once, and the log's syncs would wait for them.
  ::sync_file_range(file_.get(), static_cast<off_t>(size_), static_cast<off_t>(bytes.size()),
                    SYNC_FILE_RANGE_WRITE);
  size_ += bytes.size();
  return {};
}

Status UnnamedFile::read(std::uint64_t offset, std::span<char> into) const {
  const auto count = read_all_at(file_.get(), offset, into);
  if (!count) return system_error("reading");
  if (*count < into.size()) return Error{Code::data_loss, "a temporary file has lost its end"};
  return {};
}

}  // namespace quorate::backend
