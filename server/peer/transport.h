// This member among the others: sends them what Raft has to say, and hears them. They speak etcd's
// peer protocol, so that members of both kinds understand each other.
//
//   replica --send()--> Transport --> Peer --> connections
//   replica <--PeerListener--------- Peer <-- connections, RaftHandlers
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "server/membership/members.h"
#include "server/peer/context.h"
#include "server/peer/peer.h"
#include "server/peer/snapshots.h"

namespace quorate::peer {

// Thread: main. The loop, the clock, the listener, the store and the metrics outlive it.
class Transport final : public replica::PeerPort, private Reports {
 public:
  Transport(EventLoop& loop, const Clock& clock, const Log& log, Identity me, Options options,
            replica::PeerListener& listener, SnapshotStore& snapshots, metrics::Network& metrics);
  ~Transport() override;

  // Connects to those that are new, and lets go of those that are no members any more.
  void set_members(const membership::Members& members) override;
  // Messages to nobody known are dropped.
  void send(std::vector<raft::Message> messages) override;
  void renew_lease(MemberId leader, LeaseId id, replica::LeaseRenewed done) override;
  void look_up_lease(MemberId leader, LeaseId id, replica::LeaseFound done) override;
  void promote_member(MemberId leader, MemberId id, replica::MembersChanged done) override;
  void ask_hash(MemberId member, Revision at, replica::KvHashed done) override;
  void probe(MemberId member, replica::Probed done) override;

  struct PeerState {
    MemberId id;
    std::optional<EventLoop::Instant> active_since;  // nothing while it cannot be reached
    std::optional<std::chrono::nanoseconds> round_trip;
    std::string version;  // empty while it has said none
  };
  [[nodiscard]] std::vector<PeerState> peers() const;

  [[nodiscard]] const Traffic& traffic() const { return traffic_; }

  // ---- For the pages that the others ask for

  [[nodiscard]] const Context& context() const { return context_; }
  [[nodiscard]] SnapshotStore& snapshots() { return snapshots_; }
  [[nodiscard]] Peer* find(MemberId id);  // null: no other member
  [[nodiscard]] bool is_removed(MemberId id) const { return members_.is_removed(id); }
  // A member of which this one has not heard yet, since it lags: it can be answered at least.
  void meet(MemberId id, const std::vector<std::string>& urls);

 private:
  // Only spoken to when it has spoken.
  struct Stranger {
    Stranger(const Context& context, MemberId id, const std::vector<std::string>& urls)
        : addresses{context, urls}, status{context, id}, posts{context, id, addresses, status} {}
    Addresses addresses;
    PeerStatus status;
    PostSender posts;
  };

  void lost(MemberId peer) override;
  void removed() override;
  void report_later();
  void show_as_known(MemberId id, double value);
  template <class Value>
  void destroy_later(std::unique_ptr<Value> value);

  Traffic traffic_;
  Context context_;
  SnapshotStore& snapshots_;
  membership::Members members_;
  std::map<MemberId, std::unique_ptr<Peer>> peers_;
  std::map<MemberId, std::unique_ptr<Stranger>> strangers_;
  std::set<MemberId> lost_;  // not yet reported
  bool is_removed_ = false;
  Timer report_;
  Timer departure_;  // this member was removed
};

}  // namespace quorate::peer
