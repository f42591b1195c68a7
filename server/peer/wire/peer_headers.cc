#include "server/peer/wire/peer_headers.h"

#include <tuple>

#include "common/ensure.h"
#include "common/text/comma_list.h"
#include "common/text/hex.h"
#include "common/text/url.h"
#include "common/text/version_number.h"

namespace quorate::peer {
namespace {

constexpr std::string_view kAppendStream = "msgapp";
constexpr std::string_view kMessageStream = "message";
// Assumed for a member that sends no version: such a member is older than the header.
constexpr std::string_view kUnsaidVersion = "2.0.0";

std::optional<VersionNumber<std::uint64_t>> parse_version(std::string_view text) {
  const auto version = parse_version_number<std::uint64_t>(text.empty() ? kUnsaidVersion : text);
  if (!version || !version->patch) return std::nullopt;
  return version;
}

}  // namespace

bool is_at_least(std::string_view version, std::string_view least) {
  const auto have = parse_version(version);
  const auto need = parse_version(least);
  if (!have || !need) return false;
  return std::tie(have->major, have->minor) >= std::tie(need->major, need->minor);
}

http::Headers peer_headers_of(const Identity& me) {
  http::Headers headers{{"X-Server-From", to_hex(me.member)},
                        {"X-Server-Version", me.version},
                        {"X-Min-Cluster-Version", me.min_version},
                        {"X-Etcd-Cluster-ID", to_hex(me.cluster)}};
  if (!me.peer_urls.empty()) headers.push_back({"X-PeerURLs", join_commas(me.peer_urls)});
  if (!me.backend_format.empty()) headers.push_back({kBackendFormat, me.backend_format});
  return headers;
}

std::optional<Refusal> check_peer_headers(const Identity& me, const net::Headers& headers) {
  if (!is_at_least(headers.find("x-server-version"), me.min_version) ||
      !is_at_least(me.version, headers.find("x-min-cluster-version"))) {
    return kIncompatible;
  }
  if (headers.find("x-etcd-cluster-id") != to_hex(me.cluster)) return kOtherCluster;
  return {};
}

std::vector<std::string> peer_urls_of(const net::Headers& headers) {
  if (!headers.has("x-peerurls")) return {};
  const auto urls = parse_urls(headers.find("x-peerurls"));
  return urls ? url_texts(*urls) : std::vector<std::string>{};
}

std::string_view backend_format_of(const net::Headers& headers) {
  return headers.find("x-quorate-table-format");
}

Error refusal_of(const Identity& me, const http::ResponseHead& head) {
  const std::string_view cluster = head.find("x-etcd-cluster-id");
  if (!cluster.empty() && cluster != to_hex(me.cluster)) {
    return {Code::failed_precondition,
            "request sent was ignored by remote peer due to cluster ID mismatch"};
  }
  if (head.status == kRemovedSender.status) {
    return {Code::failed_precondition, "the member has been permanently removed from the cluster"};
  }
  const bool is_unknown = !cluster.empty() && head.status == kUnknownSender.status;
  return {is_unknown ? Code::not_found : Code::unavailable,
          "unexpected HTTP status " + std::to_string(head.status)};
}

std::string_view name_of(StreamKind kind) {
  return kind == StreamKind::append ? "stream MsgApp v2" : "stream Message";
}

std::string stream_path(StreamKind kind, MemberId me) {
  std::string path{kStreamPath};
  path += kind == StreamKind::append ? kAppendStream : kMessageStream;
  return path + "/" + to_hex(me);
}

Result<StreamAsked, Refusal> parse_stream_path(std::string_view path) {
  ENSURE(path.starts_with(kStreamPath));
  path.remove_prefix(kStreamPath.size());
  const auto slash = path.find('/');
  const auto kind = path.substr(0, slash);
  if (slash == std::string_view::npos || (kind != kAppendStream && kind != kMessageStream)) {
    return kUnknownStream;
  }
  const auto from = parse_hex(path.substr(slash + 1));
  if (!from) return kMalformedSender;
  return StreamAsked{kind == kAppendStream ? StreamKind::append : StreamKind::message,
                     MemberId{*from}};
}

}  // namespace quorate::peer
