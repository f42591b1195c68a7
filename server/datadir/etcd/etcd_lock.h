// Keeps etcd from using its data directory while Quorate reads the files.
#pragma once

#include <vector>

#include "common/fs/descriptor.h"
#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir::etcd {

// etcd locks its database with flock(2), and the files of its WAL with fcntl(2). It replaces each
// of these files at times, but never both at once. Creates no file and needs no write permission.
class EtcdLock {
 public:
  // Code::failed_precondition: etcd runs. Missing files are not an error.
  static Result<EtcdLock> take(const Layout& place);

 private:
  EtcdLock() = default;
  Status add(const Layout& place, const std::filesystem::path& path);

  std::vector<Descriptor> files_;
};

}  // namespace quorate::datadir::etcd
