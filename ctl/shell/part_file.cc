#include "ctl/shell/part_file.h"

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

#include <fmt/format.h>

#include "common/go_text.h"

namespace quorate::ctl {
namespace {

// Synced at a time, while more is written. A server's log on the same disk waits for each stretch.
constexpr std::uint64_t kStretchBytes = std::uint64_t{1} << 20;

Error failed(const std::string& what) {
  return {Code::unknown, fmt::format("{}: {}", what, go_errno(errno))};
}

// So that the new name outlives a power cut.
Status sync_folder_of(const std::string& path) {
  const std::filesystem::path folder = std::filesystem::path{path}.parent_path();
  const std::string name = folder.empty() ? "." : folder.string();
  const int descriptor = ::open(name.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor < 0) return failed("open " + name);
  const bool is_synced = ::fsync(descriptor) == 0;
  Status done = is_synced ? Status{} : Status{failed("sync " + name)};
  ::close(descriptor);
  return done;
}

}  // namespace

Result<PartFile> PartFile::create(const std::string& name) {
  // A link stays one, and what it leads to is replaced: /dev/stdout may lead to a file.
  std::error_code ignored;
  const auto target = std::filesystem::canonical(name, ignored);
  const bool is_link = !target.empty() && std::filesystem::is_symlink(name, ignored);
  const std::string path = is_link ? target.string() : name;
  const auto status = std::filesystem::status(path, ignored);
  const bool is_stream = std::filesystem::is_character_file(status) ||
                         std::filesystem::is_fifo(status) || std::filesystem::is_socket(status);
  std::string part = is_stream ? path : path + ".part";
  const int descriptor = ::open(part.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (descriptor < 0) {
    return Error{Code::unknown,
                 fmt::format("could not open {} (open {}: {})", part, part, go_errno(errno))};
  }
  return PartFile{path, std::move(part), descriptor};
}

PartFile::~PartFile() {
  if (descriptor_ < 0) return;
  if (syncing_.valid()) syncing_.wait();
  ::close(descriptor_);
  if (is_renamed()) ::unlink(part_.c_str());
}

Status PartFile::append(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t size = ::write(descriptor_, bytes.data(), bytes.size());
    if (size >= 0) {
      bytes.remove_prefix(static_cast<std::size_t>(size));
      size_ += static_cast<std::uint64_t>(size);
    } else if (errno != EINTR) {
      return failed("write " + part_);
    }
  }
  return is_renamed() && size_ - synced_ >= kStretchBytes ? sync_behind() : Status{};
}

// The disk works from the start, not only at the end, and a large file needs little of the system's
// cache. A failure is told to one call only, so each result counts.
Status PartFile::sync_behind() {
  using namespace std::chrono_literals;
  if (syncing_.valid()) {
    if (syncing_.wait_for(0s) != std::future_status::ready) return {};
    if (const Status synced = syncing_.get(); !synced) return synced;
  }
  synced_ = size_;
  syncing_ = std::async(std::launch::async, [file = descriptor_, part = part_]() -> Status {
    if (::fdatasync(file) != 0) return failed("sync " + part);
    (void)::posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
    return {};
  });
  return {};
}

Status PartFile::finish() {
  if (!is_renamed()) {
    ::close(std::exchange(descriptor_, -1));
    return {};
  }
  if (syncing_.valid()) {
    if (const Status synced = syncing_.get(); !synced) return synced;
  }
  if (::fsync(descriptor_) != 0) return failed("sync " + part_);
  if (::rename(part_.c_str(), path_.c_str()) != 0) {
    return Error{Code::unknown, fmt::format("could not rename {} to {} (rename {} {}: {})", part_,
                                            path_, part_, path_, go_errno(errno))};
  }
  ::close(std::exchange(descriptor_, -1));
  return sync_folder_of(path_);
}

}  // namespace quorate::ctl
