#include "common/fs/copy_file.h"

#include <cerrno>
#include <fcntl.h>
#include <unistd.h>

#include "common/fs/descriptor.h"
#include "common/sys/disk_space.h"
#include "common/text/go_text.h"

namespace quorate {
namespace {

// libstdc++ reports a full disk as EIO.
Error cannot_copy(const std::filesystem::path& from, const std::filesystem::path& to, int cause) {
  constexpr std::uint64_t kFullBytes = 1 << 20;
  const auto disk = disk_space(to);
  if (cause == EIO && disk && disk->free_bytes < kFullBytes) cause = ENOSPC;
  return {Code::unavailable,
          "cannot copy " + from.string() + " to " + to.string() + ": " + go_errno(cause)};
}

}  // namespace

Status copy_for_scratch(const std::filesystem::path& from, const std::filesystem::path& to) {
  using std::filesystem::perms;
  std::error_code error;
  if (std::filesystem::copy_file(from, to, error)) {
    std::filesystem::permissions(to, perms::owner_read | perms::owner_write, error);
  }
  return error ? Status{cannot_copy(from, to, error.value())} : Status{};
}

Status copy_synced(const std::filesystem::path& from, const std::filesystem::path& to) {
  std::error_code error;
  if (!std::filesystem::copy_file(from, to, error)) return cannot_copy(from, to, error.value());
  const Descriptor file = Descriptor::open(to, O_RDONLY);
  return file.is_open() && ::fsync(file.get()) == 0 ? Status{} : cannot_copy(from, to, errno);
}

}  // namespace quorate
