// This member's connections to the others, as the configuration describes them.
#pragma once

#include <functional>
#include <optional>

#include "common/sys/event_loop.h"
#include "server/config/config.h"
#include "server/net/loop/loop.h"
#include "server/peer/handlers/raft_handlers.h"
#include "server/peer/transport.h"
#include "server/replica/replica.h"
#include "server/wal/contents.h"

namespace quorate {

// The TLS settings and the timeout for this member's connections to its peers.
[[nodiscard]] http::ClientOptions peer_client_options(const config::Config& config);

// Thread: main.
class Peers final : private replica::PeerListener {
 public:
  // `removed` is called when the others say that this member was removed.
  Peers(const config::Config& config, const wal::Identity& me, peer::SnapshotStore& snapshots,
        net::Loop& loop, const Clock& clock, const Log& log, metrics::Network& metrics,
        std::function<void()> removed, std::function<void()> rejected);

  [[nodiscard]] replica::PeerPort& port() { return transport_; }
  [[nodiscard]] peer::Transport& transport() { return transport_; }
  // The target for a leadership transfer: a connected voter, if possible one that dials this
  // member. Among those it has the most entries, and then the oldest connection. Returns the zero
  // id if there is none, or if this member is not the leader.
  [[nodiscard]] MemberId heir() const;
  // Passes messages from peers to `replica` from now on. Earlier messages are dropped, which Raft
  // tolerates.
  void open(replica::Replica& replica) { replica_ = &replica; }

 private:
  [[nodiscard]] bool leads() const;

  void receive(raft::Message message) override;
  void unreachable(MemberId peer) override;
  void gone(MemberId peer) override;
  void snapshot_reported(MemberId peer, bool arrived) override;
  void renew_lease(LeaseId id, replica::LeaseRenewed done) override;
  void look_up_lease(LeaseId id, replica::LeaseFound done) override;
  void promote_member(MemberId id, replica::MembersChanged done) override;
  void hash_kv(const replica::HashQuery& query, replica::KvHashed done) override;
  [[nodiscard]] std::optional<replica::Position> position() const override;
  [[nodiscard]] replica::TimePage times(Revision from) const override;
  void removed() override { removed_(); }
  void rejected() override { rejected_(); }

  EventLoop& events_;
  std::function<void()> removed_;
  std::function<void()> rejected_;
  replica::Replica* replica_ = nullptr;
  peer::Transport transport_;
};

}  // namespace quorate
