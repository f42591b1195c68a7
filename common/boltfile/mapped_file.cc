#include "common/boltfile/mapped_file.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <system_error>

#include "common/ensure.h"
#include "common/sys/bus_guard.h"
#include "common/sys/descriptor.h"

namespace quorate::boltfile {
namespace {

Error system_error(const char* call, const std::filesystem::path& path) {
  const Code code = errno == ENOENT ? Code::not_found : Code::unavailable;
  return {code,
          std::string{call} + " " + path.string() + ": " + std::generic_category().message(errno)};
}

}  // namespace

Result<MappedFile> MappedFile::open(const std::filesystem::path& path) {
  const Descriptor file = Descriptor::open(path, O_RDONLY);
  if (!file.is_open()) return system_error("open", path);
  struct stat status {};
  if (::fstat(file.get(), &status) != 0) return system_error("stat", path);
  if (!S_ISREG(status.st_mode)) {
    return Error{Code::invalid_argument, path.string() + " is not a regular file"};
  }
  const auto size = static_cast<std::size_t>(status.st_size);
  void* address = nullptr;
  if (size > 0) address = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, file.get(), 0);
  if (address == MAP_FAILED) return system_error("mmap", path);
  if (address != nullptr) bus_guard::guard(address, size);
  return MappedFile{address, size};
}

void MappedFile::release_memory(std::size_t offset, std::size_t bytes) const {
  ENSURE(offset < size_);
  ::madvise(static_cast<char*>(address_) + offset, std::min(bytes, size_ - offset), MADV_DONTNEED);
}

MappedFile::~MappedFile() {
  if (address_ == nullptr) return;
  bus_guard::unguard(address_);
  ::munmap(address_, size_);
}

}  // namespace quorate::boltfile
