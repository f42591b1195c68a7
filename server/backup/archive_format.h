// The archive of --backup-continuous: the effects of all committed entries, in their order.
//
// Each history has a folder `archive-<history>` of segments, `00000001.changes` and so on. A
// segment is a header and any number of blocks. Numbers are little-endian; checksums are CRC-32C.
//
//   header   8 "QUORARCH"   4 version   8 index since which the archive has no gap   4 checksum
//   block    8 length of the payload   8 index before   8 last index   8 last revision
//            8 time in nanoseconds since 1970   4 checksum of the payload   4 checksum of the head
//            payload
//
// A block holds the log entries after "index before" up to "last index". Blocks may overlap; a
// reader skips the revisions and entries that it has already read. A block without entries says
// that nothing changed until its time. The payload is a protobuf message:
//
//   1 row, repeated      1 key and 2 value, as in the bucket `key` of a snapshot
//   2 entry, repeated    only for entries that changed something other than rows
//       1 index   2 revision before the entry   3 index of the v2 store after the entry
//       4 change, repeated: 1 bucket, 2 key, 3 value (missing: the key was deleted)
//       5 node of the v2 store, repeated, as in the bucket `v2` of a snapshot
//       6 path of a deleted v2 node, repeated; fields 5 and 6 apply in their order
//   3 id of the server's start that wrote the block; earlier releases neither wrote nor read it
//   4 1 if the block is late, and otherwise missing; releases up to 0.3 skip it
//   5 1 if the block's time is exact; likewise
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/clock.h"
#include "common/function_ref.h"
#include "common/result.h"
#include "server/mvcc/stored_form.h"
#include "server/replica/base/ports.h"

namespace quorate::backup {

inline constexpr std::uint32_t kArchiveVersion = 1;
inline constexpr std::size_t kSegmentHeaderBytes = 24;
inline constexpr std::size_t kBlockHeadBytes = 48;

// Tells one start of a server from all others (lineage.h). 0: an earlier release, which had no ids.
using StartId = Id<struct StartTag>;

// A state of the store, and a time at which the member had that state.
struct Point {
  Index index;
  Revision revision;
  Clock::Wall time;
};

enum class Timing : std::uint8_t {
  prompt,  // the time at which the member applied the entries; all blocks of earlier releases
  late,    // likewise, but the member caught up, so the entries may be much older
  exact,   // the time at which the entries were made (block_times.h)
};

struct BlockHead {
  Index after;
  Point end;
  std::uint64_t payload_bytes = 0;
  std::uint32_t payload_checksum = 0;
};

// A block as it is written: `bytes` are the head and the payload.
struct EncodedBlock {
  BlockHead head;
  std::string bytes;
};

struct ArchivedEntry {
  Index index;
  Revision revision_before;
  v2store::EventIndex v2_index;
  std::vector<replica::BucketChange> changes;
  std::vector<v2store::NodeChange> nodes;
};

[[nodiscard]] std::string encode_segment_header(Index whole_since);
// Code::unimplemented: a later version wrote the segment.
// Requires: `bytes` has kSegmentHeaderBytes.
[[nodiscard]] Result<Index> parse_segment_header(std::string_view bytes);

// Leaves out the members and the cluster's version, because a restored cluster has its own.
[[nodiscard]] EncodedBlock encode_block(const replica::BackendBatch& batch, Clock::Wall time,
                                        StartId start, Timing timing = Timing::prompt);
// For entries that changed nothing.
[[nodiscard]] std::string encode_empty_block(Index after, const Point& end, Timing timing);
[[nodiscard]] std::string encode_block_head(const BlockHead& head);
// Requires: `bytes` has kBlockHeadBytes.
[[nodiscard]] Result<BlockHead> parse_block_head(std::string_view bytes);
[[nodiscard]] StartId parse_start(std::string_view payload);
[[nodiscard]] Timing timing_of(std::string_view payload);
// False if the entries of the block changed nothing that a restore brings back.
[[nodiscard]] bool has_changes(std::string_view payload);
[[nodiscard]] Status parse_rows(std::string_view payload,
                                FunctionRef<Status(const mvcc::StoredRow&)> take);
[[nodiscard]] Status parse_entries(std::string_view payload, FunctionRef<void(ArchivedEntry)> take);

}  // namespace quorate::backup
