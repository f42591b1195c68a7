// Raft's messages as members send them to each other: raftpb.Message of proto/raft.proto. Written
// by hand, because the entries are copied once this way: from the log into what the socket sends.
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

// Every number is written even when it is zero, and every message has a snapshot, as etcd writes
// them up to 3.5. `document`: what goes with a snapshot's place in the log (for etcd, its version 2
// keyspace with the members in it).
void append_message(const raft::Message& message, std::string_view document, std::string& out);
inline void append_message(const raft::Message& message, std::string& out) {
  append_message(message, {}, out);
}
void append_entry(const raft::Entry& entry, std::string& out);
[[nodiscard]] std::size_t entry_size(const raft::Entry& entry);

struct ParsedMessage {
  // Nothing when it is not for Raft: a sign of life, or of a kind that never leaves a member.
  std::optional<raft::Message> message;
  std::string_view document;  // a view into the parsed bytes
};
[[nodiscard]] Result<ParsedMessage> parse_raft_message(std::string_view bytes);
// False if its term, or the place of its snapshot, is so high that counting on could overflow. Raft
// takes these numbers over as they are.
[[nodiscard]] bool is_in_range(const raft::Message& message);
// For a message that comes without an image. A snapshot's message is malformed there: Raft would
// begin its log behind a state that this member does not have. So is a message that is not in
// range.
[[nodiscard]] Result<ParsedMessage> parse_lone_message(std::string_view bytes);
[[nodiscard]] Result<raft::Entry> parse_entry(std::string_view bytes);

}  // namespace quorate::peer
