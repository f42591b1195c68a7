// The HTTP headers with which members identify themselves, and the checks of these headers.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/message.h"
#include "common/id.h"
#include "common/result.h"
#include "server/net/headers.h"
#include "server/peer/wire/frames.h"

namespace quorate::peer {

// This member as others see it.
struct Identity {
  MemberId member;
  ClusterId cluster;
  std::string version;      // "3.5.30"; exactly three numbers: etcd exits at anything else
  std::string min_version;  // the oldest version that this member works with
  std::vector<std::string> peer_urls;
  // The format of this member's backend. A member with the same format can send its SQLite file as
  // a snapshot. Empty: only etcd's format is accepted. The header is ours; etcd ignores it.
  std::string backend_format{};
  // Differs with each start of the member. The response that opens a stream carries it.
  std::string process{};
};
inline constexpr const char* kProcess = "x-quorate-process";
inline constexpr const char* kBackendFormat = "X-Quorate-Table-Format";
// Our extension of POST /raft: the body has several messages, framed as on the stream "message". A
// member offers it with the header, in each response that accepts a message.
inline constexpr const char* kBatchPath = "/raft/batch";
inline constexpr const char* kAcceptsBatches = "x-quorate-accepts-batches";

// Whether "3.5.1" is at least "3.4.0". Releases of one minor version always work together, so only
// the first two numbers count. False for a malformed version.
[[nodiscard]] bool is_at_least(std::string_view version, std::string_view least);

// The headers of Raft's requests to another member.
[[nodiscard]] http::Headers peer_headers_of(const Identity& me);

// A response that refuses a request, in etcd's words.
struct Refusal {
  int status = 0;
  std::string_view text;  // without the end of the line
};
inline constexpr Refusal kIncompatible{412, "incompatible version"};
inline constexpr Refusal kOtherCluster{412, "cluster ID mismatch"};
inline constexpr Refusal kUnknownStream{404, "invalid path"};
inline constexpr Refusal kMalformedSender{404, "invalid from"};
inline constexpr Refusal kUnknownSender{404, "error sender not found"};
inline constexpr Refusal kRemovedSender{410, "removed member"};
inline constexpr Refusal kNotForMe{412, "to field mismatch"};

// Checks versions and clusters; nothing when all is well.
[[nodiscard]] std::optional<Refusal> check_peer_headers(const Identity& me,
                                                        const net::Headers& headers);
// The addresses under which the sender can be reached; empty when it names none that can be used.
[[nodiscard]] std::vector<std::string> peer_urls_of(const net::Headers& headers);

// The sender's Identity::backend_format; empty for members of etcd.
[[nodiscard]] std::string_view backend_format_of(const net::Headers& headers);

// The error that an unsuccessful response stands for, such as "cluster ID mismatch".
[[nodiscard]] Error refusal_of(const Identity& me, const http::ResponseHead& head);

// As the log names it: "stream Message".
[[nodiscard]] std::string_view name_of(StreamKind kind);
inline constexpr std::string_view kStreamPath = "/raft/stream/";
[[nodiscard]] std::string stream_path(StreamKind kind, MemberId me);
struct StreamAsked {
  StreamKind kind = StreamKind::message;
  MemberId from;
};
// Requires: the path begins with kStreamPath.
[[nodiscard]] Result<StreamAsked, Refusal> parse_stream_path(std::string_view path);

}  // namespace quorate::peer
