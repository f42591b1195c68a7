// Prints a WAL for people and grep.
#pragma once

#include <filesystem>
#include <iosfwd>

#include "common/fs/disk.h"

namespace quorate::wal {

enum class Payload : std::uint8_t { hint, hex };  // hex: print every byte after the hint

// Prints one line for each record, and one for each entry of a batch:
//
//   00000001.wal 512 entry crc=ok term=2 index=7 bytes=34 put key="a" value=3B
//
// The number is the offset of the record's group. For a hard state, `index` is the commit index;
// for a head, it is the last entry before the segment. Ids are hexadecimal, as etcdctl prints them.
// The WAL is only read, so it may be in use; a write in progress may then look like corruption. On
// corruption, prints everything before it and returns Code::data_loss.
Status dump_log(Disk& disk, const std::filesystem::path& dir, Payload payload, std::ostream& out);

}  // namespace quorate::wal
