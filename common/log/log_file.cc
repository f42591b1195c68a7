#include "common/log/log_file.h"

#include <cerrno>
#include <chrono>
#include <fcntl.h>
#include <sys/stat.h>
#include <thread>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>

#include "common/fs/descriptor.h"
#include "common/log/line_writer.h"
#include "common/text/go_text.h"

namespace quorate {
namespace {

class StandardOutput final : public LogOutput {
 public:
  explicit StandardOutput(int file) : file_{file} {}
  bool write(LogLevel /*level*/, std::string_view line) override {
    return writer_.write(file_, line);
  }
  std::size_t write_lines(std::string_view lines) override {
    return writer_.write_in_chunks(file_, lines);
  }

 private:
  const int file_;
  LineWriter writer_;
};

// True if a writer has ended in the middle of a line.
bool ends_inside_line(const std::string& path, off_t size) {
  if (size == 0) return false;
  const Descriptor file = Descriptor::open(path, O_RDONLY);
  char last = '\n';
  return read_all_at(file.get(), static_cast<std::uint64_t>(size - 1), {&last, 1}) && last != '\n';
}

class LogFile final : public LogOutput {
 public:
  LogFile(std::string path, mode_t mode) : path_{std::move(path)}, mode_{mode} {}

  // `flags`: O_CREAT or 0. After a failure, errno has the cause, and the earlier file stays open.
  bool open(int flags) {
    struct stat info {};
    const bool is_fifo = ::stat(path_.c_str(), &info) == 0 && S_ISFIFO(info.st_mode);
    // A FIFO that is opened for writing alone waits for its reader (fifo(7)).
    const int access = is_fifo ? O_RDWR : O_WRONLY;
    Descriptor file = Descriptor::open(path_, access | O_APPEND | flags, mode_);
    if (!file.is_open() || ::fstat(file.get(), &opened_) != 0) return false;
    // A power cut must not take the end of a rotated file and keep the lines of the next one.
    if (file_.is_open()) ::fdatasync(file_.get());
    file_ = std::move(file);
    writer_.begin_file(is_regular() && ends_inside_line(path_, opened_.st_size));
    has_waited_ = false;
    return true;
  }

  bool write(LogLevel /*level*/, std::string_view line) override {
    return write_lines(line) == line.size();
  }

  std::size_t write_lines(std::string_view lines) override {
    if (!has_named_file() && !open_successor()) close_if_removed();
    if (!file_.is_open()) return 0;
    if (!is_regular()) return writer_.write_in_chunks(file_.get(), lines);
    const std::size_t written = writer_.write_lines(file_.get(), lines);
    writer_.cut_torn_line(file_.get());
    return written;
  }

  void reopen() override {
    if (!has_named_file() && !open(O_CREAT)) close_if_removed();
  }

 private:
  [[nodiscard]] bool is_regular() const { return S_ISREG(opened_.st_mode); }

  [[nodiscard]] bool has_named_file() const {
    struct stat named {};
    return file_.is_open() && ::stat(path_.c_str(), &named) == 0 &&
           named.st_dev == opened_.st_dev && named.st_ino == opened_.st_ino;
  }

  // logrotate renames the file, creates the next one and gives it its owner. It reports an error if
  // the next file exists already. So it gets a moment for these steps.
  bool open_successor() {
    constexpr int kAttempts = 20;
    const int attempts = std::exchange(has_waited_, true) ? 0 : kAttempts;
    for (int i = 0; i < attempts; ++i) {
      if (open(0)) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds{10});
    }
    return open(O_CREAT);
  }

  // Lines in a renamed file can still be read. Lines in a removed file must count as lost.
  void close_if_removed() {
    struct stat info {};
    if (::fstat(file_.get(), &info) == 0 && is_regular() && info.st_nlink == 0) file_.close();
  }

  const std::string path_;
  const mode_t mode_;
  Descriptor file_;
  struct stat opened_ {};
  bool has_waited_ = false;  // for the successor of the open file
  LineWriter writer_;
};

}  // namespace

Result<std::unique_ptr<LogOutput>> open_log_file(const std::string& path, mode_t mode) {
  auto file = std::make_unique<LogFile>(path, mode);
  if (!file->open(O_CREAT) && errno != ENOSPC && errno != EDQUOT) {
    return Error{Code::invalid_argument, fmt::format("open {}: {}", path, go_errno(errno))};
  }
  return std::unique_ptr<LogOutput>{std::move(file)};
}

std::unique_ptr<LogOutput> make_standard_output(int file) {
  return std::make_unique<StandardOutput>(file);
}

}  // namespace quorate
