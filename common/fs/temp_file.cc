#include "common/fs/temp_file.h"

#include <cerrno>
#include <fcntl.h>
#include <system_error>
#include <unistd.h>

#include "common/ensure.h"
#include "common/fs/held_directory.h"
#include "common/rng.h"

namespace quorate {
namespace fs = std::filesystem;

namespace {

Error temp_file_error(const char* what) {
  const std::string reason = std::generic_category().message(errno);
  return {Code::unknown, std::string{what} + " a temporary file failed: " + reason};
}

}  // namespace

fs::path temp_directory(std::string_view tmpdir, const fs::path& preferred) {
  if (!tmpdir.empty()) return tmpdir;
  for (const fs::path& each : {preferred, fs::path{"/var/tmp"}, fs::path{"/tmp"}}) {
    if (::access(each.c_str(), W_OK) == 0) return each;
  }
  return ".";
}

std::string TempFile::path() const {
  ENSURE(is_open());
  return "/proc/self/fd/" + std::to_string(file_.get());
}

Status TempFile::create_in(const fs::path& directory) {
  ENSURE(!is_open());
  file_ = Descriptor::open(directory, O_TMPFILE | O_RDWR);
  if (is_open()) return {};
  // The file system may lack O_TMPFILE. A crash before unlink() leaves an empty file.
  const std::string name = (directory / kScratchPrefix).string() + std::to_string(random_seed());
  file_ = Descriptor::open(name, O_RDWR | O_CREAT | O_EXCL);
  if (!is_open()) return temp_file_error("creating");
  held::unlink(name.c_str());
  return {};
}

Status TempFile::append(std::string_view bytes) {
  ENSURE(is_open());
  if (!write_all_at(file_.get(), size_, bytes)) return temp_file_error("writing");
  size_ += bytes.size();
  return {};
}

void TempFile::write_back(std::uint64_t offset) const {
  ::sync_file_range(file_.get(), static_cast<off_t>(offset), 0, SYNC_FILE_RANGE_WRITE);
}

Status TempFile::read(std::uint64_t offset, std::span<char> into) const {
  const auto count = read_all_at(file_.get(), offset, into);
  if (!count) return temp_file_error("reading");
  if (*count < into.size()) return Error{Code::data_loss, "a temporary file is truncated"};
  return {};
}

}  // namespace quorate
