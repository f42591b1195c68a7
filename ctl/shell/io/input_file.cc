#include "ctl/shell/io/input_file.h"

#include <array>
#include <cerrno>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/text/go_text.h"
#include "common/text/shown.h"

namespace quorate::ctl {
namespace {

Error unreadable_input(const std::string& name) {
  const int number = errno;
  return {number == ENOENT ? Code::not_found : Code::unknown,
          "cannot read " + shown(name) + ": " + go_errno(number)};
}

}  // namespace

Result<InputFile> InputFile::open(const std::string& path) {
  if (path.empty()) return Error{Code::invalid_argument, "the name of the file is empty"};
  std::string name = path == "-" ? "standard input" : path;
  Descriptor file = path == "-" ? Descriptor{::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)}
                                : Descriptor::open(path, O_RDONLY);
  if (!file.is_open()) return unreadable_input(name);
  return InputFile{std::move(name), std::move(file)};
}

std::uint64_t InputFile::size() const {
  struct stat file {};
  const bool is_regular = ::fstat(file_.get(), &file) == 0 && S_ISREG(file.st_mode);
  return is_regular ? static_cast<std::uint64_t>(file.st_size) : 0;
}

Result<std::size_t> InputFile::read_more(std::string& out) {
  std::array<char, 65536> buffer;
  for (;;) {
    const ssize_t size = ::read(file_.get(), buffer.data(), buffer.size());
    if (size >= 0) {
      out.append(buffer.data(), static_cast<std::size_t>(size));
      return static_cast<std::size_t>(size);
    }
    if (errno != EINTR && errno != EAGAIN) return unreadable_input(name_);
    pollfd input{file_.get(), POLLIN, 0};  // another program may have set O_NONBLOCK
    (void)::poll(&input, 1, -1);
  }
}

Result<std::string> InputFile::read_rest(std::size_t bytes_max) {
  std::string bytes;
  while (bytes.size() <= bytes_max) {
    const auto size = read_more(bytes);
    if (!size) return size.error();
    if (*size == 0) break;
  }
  return bytes;
}

Result<std::string> read_standard_input(std::size_t bytes_max) {
  auto input = InputFile::open("-");
  if (!input) return input.error();
  return input->read_rest(bytes_max);
}

}  // namespace quorate::ctl
