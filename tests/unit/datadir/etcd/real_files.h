// The data directory of a real etcd that was killed, made once for each run of the tests.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "server/datadir/open/data_dir.h"
#include "server/wal/contents.h"

namespace quorate::datadir::etcd::testing {

// The content of the regular files below a directory, by relative path.
using Files = std::map<std::string, std::string>;
[[nodiscard]] Files files_in(const std::filesystem::path& dir);

struct RealMember {
  // Each round puts "value-N" under a key of v3 and under /kN of v2.
  static constexpr int kRounds = 25;

  wal::Identity identity;  // as etcd told its clients
  Term term;
  Files snap;
  Files log;  // one file, without most of its zeros

  void copy_to(const Layout& place) const;
};

// Null if there is no etcd to run.
[[nodiscard]] const RealMember* real_member();

// Opens a directory as the server does. Throws if that is refused.
[[nodiscard]] DataDir opened(const Layout& place, Executor& executor);

}  // namespace quorate::datadir::etcd::testing
