#include "common/fs/descriptor.h"

#include <cerrno>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include "common/fs/held_directory.h"

namespace quorate {
namespace {

// Call after a write that wrote nothing, with its result. True if the write should be repeated.
bool awaits_next_write(int descriptor, ssize_t result) {
  if (result == 0) errno = EIO;  // write(2) gave no cause, and a repeat could go on forever
  if (errno != EAGAIN) return errno == EINTR;
  pollfd writable{descriptor, POLLOUT, 0};
  return ::poll(&writable, 1, -1) > 0 || errno == EINTR;
}

}  // namespace

Descriptor Descriptor::open(const std::string& path, int flags, mode_t mode) {
  return Descriptor{held::open(path.c_str(), flags | O_CLOEXEC, mode)};
}

Descriptor& Descriptor::operator=(Descriptor&& other) noexcept {
  const int number = std::exchange(other.number_, -1);
  close();
  number_ = number;
  return *this;
}

// Never repeated: Linux frees the number even if close(2) fails, and another thread may get it.
void Descriptor::close() noexcept {
  if (!is_open()) return;
  const int error = errno;
  ::close(std::exchange(number_, -1));
  errno = error;
}

std::size_t write_until_error(int descriptor, std::string_view bytes) {
  std::size_t done = 0;
  while (done < bytes.size()) {
    const ssize_t size = ::write(descriptor, bytes.data() + done, bytes.size() - done);
    if (size > 0) {
      done += static_cast<std::size_t>(size);
    } else if (!awaits_next_write(descriptor, size)) {
      break;
    }
  }
  return done;
}

bool write_all_at(int descriptor, std::uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t size =
        ::pwrite(descriptor, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (size < 0 && errno == EINTR) continue;
    if (size == 0) errno = EIO;
    if (size <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(size));
    offset += static_cast<std::uint64_t>(size);
  }
  return true;
}

std::optional<std::size_t> read_all_at(int descriptor, std::uint64_t offset, std::span<char> into) {
  std::size_t done = 0;
  while (done < into.size()) {
    const ssize_t size = ::pread(descriptor, into.data() + done, into.size() - done,
                                 static_cast<off_t>(offset + done));
    if (size == 0) break;
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return std::nullopt;
    done += static_cast<std::size_t>(size);
  }
  return done;
}

DirectorySync sync_directory(const std::string& path) {
  const Descriptor directory = Descriptor::open(path, O_RDONLY | O_DIRECTORY);
  if (!directory.is_open()) return DirectorySync::open_failed;
  return ::fsync(directory.get()) == 0 ? DirectorySync::done : DirectorySync::sync_failed;
}

}  // namespace quorate
