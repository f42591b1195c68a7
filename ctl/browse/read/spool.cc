#include "ctl/browse/read/spool.h"

#include <fmt/format.h>

#include "common/fs/durable.h"

namespace quorate::ctl::browse {
namespace {

constexpr std::size_t kBufferBytesMax = std::size_t{4} << 20;

}  // namespace

Status Spool::add(const std::string& message) {
  buffer_ += message;
  ends_.push_back(bytes());
  if (buffer_.size() < kBufferBytesMax) return {};
  Status written = file_.is_open() ? Status{} : file_.create_in(directory_);
  if (written) written = file_.append(buffer_);
  if (!written) return file_error(written.error());
  file_bytes_ += buffer_.size();
  buffer_.clear();
  return {};
}

Result<std::string> Spool::at(std::size_t index) const {
  const std::uint64_t offset = index == 0 ? 0 : ends_[index - 1];
  const std::size_t length = ends_[index] - offset;
  if (offset >= file_bytes_) return buffer_.substr(offset - file_bytes_, length);
  std::string message(length, '\0');
  if (const Status read = file_.read(offset, message); !read) return file_error(read.error());
  return message;
}

Status Spool::for_each(FunctionRef<Status(const std::string& message)> visit) const {
  for (std::size_t index = 0; index < size(); ++index) {
    const auto message = at(index);
    if (!message) return message.error();
    if (Status visited = visit(*message); !visited) return visited;
  }
  return {};
}

Error Spool::file_error(const Error& cause) const {
  return {Code::internal,
          fmt::format("cannot keep a temporary file in {}: {}. Set TMPDIR to another "
                      "directory",
                      directory_, system_reason(cause))};
}

}  // namespace quorate::ctl::browse
