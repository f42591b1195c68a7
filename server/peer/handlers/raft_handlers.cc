#include "server/peer/handlers/raft_handlers.h"

#include <charconv>
#include <cstdint>
#include <string_view>
#include <utility>

#include "common/text/hex.h"
#include "server/http/text_handler.h"
#include "server/peer/base/position.h"
#include "server/peer/handlers/hash_handler.h"
#include "server/peer/handlers/leader_handler.h"
#include "server/peer/handlers/message_handler.h"
#include "server/peer/handlers/note_handler.h"
#include "server/peer/handlers/respond.h"
#include "server/peer/handlers/snapshot_handler.h"
#include "server/peer/snapshots.h"
#include "server/peer/wire/time_wire.h"

namespace quorate::peer {
namespace {

net::ResponderPtr open_times(const net::RequestHead& head, net::ExchangePtr exchange,
                             const Context& context) {
  if (head.method != "GET") return http::open_wrong_method(std::move(exchange), "GET");
  const std::string_view text = head.path.substr(std::string_view{kTimesPath}.size());
  std::int64_t from = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), from);
  if (error != std::errc{} || end != text.data() + text.size()) {
    return http::open_text_handler(std::move(exchange), 400, "the path must end in a revision\n");
  }
  return http::open_handler(
      std::move(exchange), 200, {{"content-type", "application/json"}},
      time_page_json(context.me.cluster, context.listener.times(Revision{from})));
}

}  // namespace

net::ResponderPtr RaftHandlers::open(const net::RequestHead& head, net::ExchangePtr exchange) {
  if (head.path.starts_with(kStreamPath)) return open_stream(head, std::move(exchange));
  if (head.path == "/raft" || head.path == kBatchPath || head.path == "/raft/snapshot") {
    return open_post(head, std::move(exchange));
  }
  if (is_question(head.path) || head.path == kNotesPath) {
    if (head.method != "POST") return http::open_wrong_method(std::move(exchange), "POST");
    // Status 403 would tell a member that it was removed.
    if (transport_.is_alone()) {
      return open_refusal(std::move(exchange), transport_.context().me, {400, kHasNoPeers});
    }
    if (head.path == kNotesPath) return open_note(std::move(exchange), transport_);
    return open_question(head.path, std::move(exchange), transport_);
  }
  if (head.path == kHashPath || head.path == kSumPath) {
    if (head.method != "GET") return http::open_wrong_method(std::move(exchange), "GET");
    const auto cluster = head.headers->find("x-etcd-cluster-id");
    const Identity& me = transport_.context().me;
    if (!cluster.empty() && cluster != to_hex(me.cluster)) {
      return open_refusal(std::move(exchange), me, kOtherCluster);
    }
    return open_hash(std::move(exchange), transport_,
                     head.path == kSumPath ? replica::HashKind::sum : replica::HashKind::etcd);
  }
  if (head.path == kLinksPath && transport_.links_responder()) {
    if (head.method != "GET") return http::open_wrong_method(std::move(exchange), "GET");
    return http::open_handler(std::move(exchange), 200, {{"content-type", "application/json"}},
                              transport_.links_responder()());
  }
  if (head.path == kPositionPath) return open_position(head, std::move(exchange));
  if (head.path.starts_with(kTimesPath)) {
    return open_times(head, std::move(exchange), transport_.context());
  }
  return others_.open(head, std::move(exchange));
}

net::ResponderPtr RaftHandlers::open_position(const net::RequestHead& head,
                                              net::ExchangePtr exchange) const {
  constexpr net::HeaderLine kJson{"content-type", "application/json"};
  if (head.method != "GET") return http::open_wrong_method(std::move(exchange), "GET");
  const Context& context = transport_.context();
  const auto position = context.listener.position();
  if (!position) return http::open_text_handler(std::move(exchange), 503, "not started yet\n");
  return http::open_handler(std::move(exchange), 200, {kJson},
                            position_json(context.me, *position));
}

std::optional<Refusal> RaftHandlers::check(const net::RequestHead& head) const {
  const Context& context = transport_.context();
  const auto refusal = check_peer_headers(context.me, *head.headers);
  if (!refusal) return {};
  context.log.warn(refusal->text == kOtherCluster.text ? "request cluster ID mismatch"
                                                       : "request version incompatibility",
                   {{"remote-addr", head.peer->address},
                    {"local-member-id", to_hex(context.me.member)},
                    {"local-member-cluster-id", to_hex(context.me.cluster)},
                    {"remote-peer-server-name", head.headers->find("x-server-from")},
                    {"remote-peer-server-version", head.headers->find("x-server-version")},
                    {"remote-peer-cluster-id", head.headers->find("x-etcd-cluster-id")}});
  return refusal;
}

net::ResponderPtr RaftHandlers::open_stream(const net::RequestHead& head,
                                            net::ExchangePtr exchange) {
  const Identity& me = transport_.context().me;
  const auto refuse = [&](const Refusal& refusal) {
    return open_refusal(std::move(exchange), me, refusal);
  };
  if (head.method != "GET") return http::open_wrong_method(std::move(exchange), "GET");
  if (const auto refusal = check(head)) return refuse(*refusal);
  const auto asked = parse_stream_path(head.path);
  if (!asked) return refuse(asked.error());
  if (transport_.is_removed(asked->from)) return refuse(kRemovedSender);
  Peer* const peer = transport_.find(asked->from);
  if (peer == nullptr) {
    transport_.meet(asked->from, peer_urls_of(*head.headers));
    return refuse(kUnknownSender);
  }
  if (const auto to = head.headers->find("x-raft-to"); to != to_hex(me.member)) {
    // Start scripts look for this line.
    transport_.context().log.warn("ignored streaming request; ID mismatch",
                                  {{"local-member-id", to_hex(me.member)},
                                   {"remote-peer-id-header", to},
                                   {"remote-peer-id-from", to_hex(asked->from)},
                                   {"cluster-id", to_hex(me.cluster)}});
    return refuse(kNotForMe);
  }
  peer->set_backend_format(backend_format_of(*head.headers));
  return peer->attach(asked->kind, std::move(exchange));
}

net::ResponderPtr RaftHandlers::open_post(const net::RequestHead& head, net::ExchangePtr exchange) {
  if (head.method != "POST") return http::open_wrong_method(std::move(exchange), "POST");
  if (const auto refusal = check(head)) {
    return open_refusal(std::move(exchange), transport_.context().me, *refusal);
  }
  if (const auto from = parse_hex(head.headers->find("x-server-from"))) {
    transport_.meet(MemberId{*from}, peer_urls_of(*head.headers));
    if (Peer* const peer = transport_.find(MemberId{*from})) {
      peer->set_backend_format(backend_format_of(*head.headers));
    }
  }
  if (head.path != "/raft/snapshot") return open_message(head, std::move(exchange), transport_);
  const bool is_sqlite = head.headers->find("content-type") == kSqliteType;
  return open_snapshot(std::move(exchange), transport_,
                       is_sqlite ? replica::SnapshotFormat::sqlite : replica::SnapshotFormat::etcd);
}

}  // namespace quorate::peer
