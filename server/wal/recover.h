// Reads a WAL's files, and returns its contents and the state from which a writer continues.
#pragma once

#include <filesystem>

#include "common/fs/disk.h"
#include "server/wal/contents.h"
#include "server/wal/writer.h"

namespace quorate::wal {

struct Recovered {
  Writer::Start start;
  Contents contents;
};

// Reads and checks all segments, repairs the tail, and makes everything that was read durable.
// Errors are as in Wal::open. A corrupt WAL is left unchanged.
Result<Recovered> recover(Disk& disk, const std::filesystem::path& dir);

}  // namespace quorate::wal
