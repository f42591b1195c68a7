#include "server/backend/kept_file.h"

#include <fcntl.h>
#include <unistd.h>

namespace quorate::backend {

KeptFile::KeptFile(const std::string& path)
    : descriptor_{::open(path.c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0600)} {}

KeptFile::~KeptFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

}  // namespace quorate::backend
