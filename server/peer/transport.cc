#include "server/peer/transport.h"

#include <utility>

#include "common/text/hex.h"

namespace quorate::peer {
namespace {

// No cluster grows by more members at once. More unknown senders must have invented ids.
constexpr std::size_t kStrangersMax = 16;

}  // namespace

Transport::Transport(EventLoop& loop, const Clock& clock, const Log& log, Identity me,
                     Options options, replica::PeerListener& listener, SnapshotStore& snapshots,
                     metrics::Network& metrics)
    : context_{loop,  clock,    std::move(me), std::move(options), log, listener,
               *this, traffic_, metrics},
      snapshots_{snapshots},
      report_{loop},
      departure_{loop} {}

Transport::~Transport() = default;

void Transport::set_members(const membership::Members& members) {
  members_ = members;
  // The delay lets the client that asked for this member's removal get its response first.
  if (members.is_removed(context_.me.member) && !departure_.is_set()) {
    departure_.set(std::chrono::seconds{1}, [this] { context_.listener.removed(); });
  }
  std::map<MemberId, std::unique_ptr<Peer>> before = std::exchange(peers_, {});
  for (const membership::Member& member : members.list()) {
    show_as_known(member.id, 1);  // as in etcd, this member too
    if (member.id == context_.me.member) continue;
    auto& peer = peers_[member.id];
    peer = std::move(before[member.id]);
    if (peer != nullptr) {
      peer->set_urls(member.peer_urls);
      continue;
    }
    traffic_.followers[member.id];
    peer = std::make_unique<Peer>(context_, member.id, member.peer_urls, snapshots_);
    context_.log.info("added remote peer", {{"local-member-id", to_hex(context_.me.member)},
                                            {"remote-peer-id", to_hex(member.id)},
                                            {"remote-peer-urls", member.peer_urls}});
    if (auto unknown = unknown_peers_.extract(member.id)) {
      destroy_later(std::move(unknown.mapped()));
    }
  }
  for (auto& [id, peer] : before) {
    if (peer == nullptr) continue;
    traffic_.followers.erase(id);
    show_as_known(id, 0);
    context_.log.info("removed remote peer", {{"local-member-id", to_hex(context_.me.member)},
                                              {"removed-remote-peer-id", to_hex(id)}});
    destroy_later(std::move(peer));
  }
}

void Transport::show_as_known(MemberId id, double value) {
  context_.metrics.known_peers.with({to_hex(context_.me.member), to_hex(id)}).set(value);
}

// The present call may come from one of the value's own connections.
template <class Value>
void Transport::destroy_later(std::unique_ptr<Value> value) {
  context_.loop.post([value = std::move(value)]() mutable { value.reset(); });
}

void Transport::send(std::vector<raft::Message> messages) {
  const auto now = std::chrono::steady_clock::now();
  for (raft::Message& message : messages) {
    traffic_.sent.count(message, now);
    if (Peer* const peer = find(message.to)) {
      peer->send(std::move(message));
    } else if (const auto unknown = unknown_peers_.find(message.to);
               unknown != unknown_peers_.end()) {
      unknown->second->posts.send(std::move(message));
    }
  }
}

void Transport::renew_lease(MemberId leader, LeaseId id, replica::LeaseRenewed done) {
  if (Peer* const peer = find(leader)) peer->questions().renew(id, std::move(done));
}

void Transport::look_up_lease(MemberId leader, LeaseId id, replica::LeaseFound done) {
  if (Peer* const peer = find(leader)) peer->questions().look_up(id, std::move(done));
}

void Transport::promote_member(MemberId leader, MemberId id, replica::MembersChanged done) {
  if (Peer* const peer = find(leader)) peer->questions().promote(id, std::move(done));
}

void Transport::exchange_notes(MemberId member, std::string note,
                               Callback<void(std::string_view)> done) {
  ask_briefly(
      member,
      {.method = "POST", .target = kNotesPath, .body = std::move(note), .is_idempotent = true},
      std::move(done));
}

void Transport::ask_condition(MemberId member, Callback<void(std::string_view)> done) {
  ask_briefly(member, {.target = "/members/condition"}, std::move(done));
}

void Transport::ask_readiness(MemberId member, Callback<void(std::string_view)> done) {
  ask_briefly(member, {.target = "/members/readiness"}, std::move(done));
}

void Transport::ask_links(MemberId member, Callback<void(std::string_view)> done) {
  ask_briefly(member, {.target = kLinksPath}, std::move(done));
}

void Transport::ask_briefly(MemberId member, http::Request request,
                            Callback<void(std::string_view)> done) {
  Peer* const peer = find(member);
  if (peer == nullptr) return;
  peer->notes().ask(
      std::move(request), {.time = std::chrono::seconds{1}, .bytes = kNoteBytesMax},
      [done = std::move(done)](const Result<http::Response>& response) mutable {
        done(response && response->head.status == 200 ? response->body : std::string_view{});
      });
}

void Transport::ask_hash(MemberId member, const replica::HashQuery& query, replica::KvHashed done) {
  if (Peer* const peer = find(member)) peer->ask_hash(query, std::move(done));
}

void Transport::probe(MemberId member, replica::Probed done) {
  if (Peer* const peer = find(member)) peer->probe(std::move(done));
}

void Transport::ask_times(MemberId member, Revision from, replica::TimesTold done) {
  if (Peer* const peer = find(member)) peer->ask_times(from, std::move(done));
}

std::vector<Transport::PeerState> Transport::peers() const {
  std::vector<PeerState> out;
  out.reserve(peers_.size());
  for (const auto& [id, peer] : peers_) {
    out.push_back({id, peer->status().active_since(), peer->round_trip(), peer->status().version(),
                   peer->has_outgoing_connection(), peer->has_incoming_connection(),
                   peer->do_dials_fail()});
  }
  return out;
}

Peer* Transport::find(MemberId id) {
  const auto found = peers_.find(id);
  return found == peers_.end() ? nullptr : found->second.get();
}

void Transport::meet(MemberId id, const std::vector<std::string>& urls) {
  if (urls.empty() || id == context_.me.member || find(id) != nullptr || is_removed(id)) return;
  if (const auto known = unknown_peers_.find(id); known != unknown_peers_.end()) {
    return known->second->addresses.set(urls);
  }
  if (unknown_peers_.size() >= kStrangersMax) return;
  unknown_peers_.emplace(id, std::make_unique<UnknownPeer>(context_, id, urls));
}

// ---- Reports: delivered later, because the replica may be in the middle of sending

void Transport::lost(MemberId peer) {
  context_.metrics.peer_sent_failures.with({to_hex(peer)}).add();
  lost_.insert(peer);
  report_later();
}

void Transport::removed() {
  is_removed_ = true;
  report_later();
}

void Transport::report_later() {
  if (report_.is_set()) return;
  report_.set(std::chrono::nanoseconds{0}, [this] {
    for (const MemberId peer : std::exchange(lost_, {})) context_.listener.unreachable(peer);
    if (std::exchange(is_removed_, false)) context_.listener.rejected();
  });
}

}  // namespace quorate::peer
