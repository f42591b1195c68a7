// Encodes and parses raftpb.Message of proto/raft.proto. Written by hand so that each entry is
// copied only once: from the log into the output for the socket.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "server/raft/types.h"

namespace quorate::peer {

// The largest message that a member takes. A follower forwards up to 256 MiB of proposals together,
// and the last one of them may have 999 MB. The limit does not depend on --max-request-bytes: a
// member must take every entry that another member has accepted.
inline constexpr std::uint64_t kMessageBytesMax = std::uint64_t{1280} << 20;

// Writes every number even if it is zero, and a snapshot field in every message, as etcd does up to
// 3.5. `document` is the data of raftpb.Snapshot: for etcd, its v2 store with the members.
void append_message(const raft::Message& message, std::string_view document, std::string& out);
inline void append_message(const raft::Message& message, std::string& out) {
  append_message(message, {}, out);
}
void append_entry(const raft::Entry& entry, std::string& out);
[[nodiscard]] std::size_t entry_size(const raft::Entry& entry);

struct ParsedMessage {
  // Nothing if the message is not for Raft: a sign of life, or a local kind of message.
  std::optional<raft::Message> message;
  std::string_view document;  // a view into the parsed bytes
};
[[nodiscard]] Result<ParsedMessage> parse_raft_message(std::string_view bytes);
// False if the message's term, or its snapshot's index or term, is so high that counting on could
// overflow. Raft uses these numbers unchecked.
[[nodiscard]] bool is_in_range(const raft::Message& message);
// Parses a message that comes without a database file. A snapshot message is an error here: Raft
// would restart its log after a state that this member does not have. A message that fails
// is_in_range() is an error too.
[[nodiscard]] Result<ParsedMessage> parse_lone_message(std::string_view bytes);
[[nodiscard]] Result<raft::Entry> parse_entry(std::string_view bytes);

}  // namespace quorate::peer
