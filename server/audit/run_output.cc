#include "server/audit/run_output.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <optional>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "common/fs/descriptor.h"

namespace quorate::audit {
namespace {

std::optional<struct stat> regular_file_at(const std::string& path) {
  struct stat info {};
  if (path.empty() || ::stat(path.c_str(), &info) != 0 || !S_ISREG(info.st_mode)) return {};
  return info;
}

}  // namespace

std::string_view previous_run_in(const std::string& path, std::string_view stop_ending) {
  const auto info = regular_file_at(path);
  if (!info || info->st_size == 0) return "unknown";
  const auto size = static_cast<std::size_t>(info->st_size);
  std::string ending(std::min(size, stop_ending.size()), '\0');
  const Descriptor file = Descriptor::open(path, O_RDONLY);
  if (!file.is_open() || !read_all_at(file.get(), size - ending.size(), ending)) return "unknown";
  return ending == stop_ending ? "complete" : "incomplete";
}

RunOutput::RunOutput(std::unique_ptr<LogOutput> output, std::string path, std::string start_line,
                     std::function<std::string()> truncation_line)
    : output_{std::move(output)},
      path_{std::move(path)},
      truncation_line_{std::move(truncation_line)},
      marks_{std::move(start_line)} {}

bool RunOutput::write(LogLevel level, std::string_view line) {
  if (level == kStopLevel && !sync()) return false;
  return write_lines(line) == line.size();
}

std::size_t RunOutput::write_lines(std::string_view lines) {
  const std::size_t written = write_marks() ? output_->write_lines(lines) : 0;
  look_for_truncation();
  return written;
}

void RunOutput::reopen() {
  output_->reopen();
  write_marks();
}

bool RunOutput::write_marks() {
  look_for_truncation();
  if (!marks_.empty()) marks_.erase(0, output_->write_lines(marks_));
  return marks_.empty();
}

// logrotate's copytruncate discards the lines between its copy and its truncation.
void RunOutput::look_for_truncation() {
  const auto info = regular_file_at(path_);
  const ino_t inode = info ? info->st_ino : 0;
  const auto size = static_cast<std::uint64_t>(info ? info->st_size : 0);
  if (info && inode == inode_ && size < size_) marks_ += truncation_line_();
  inode_ = inode;
  size_ = size;
}

bool RunOutput::sync() const {
  if (!regular_file_at(path_)) return true;
  const Descriptor file = Descriptor::open(path_, O_WRONLY | O_APPEND);
  return !file.is_open() || ::fdatasync(file.get()) == 0 || errno == EINVAL;
}

}  // namespace quorate::audit
