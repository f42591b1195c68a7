// The peer side of a member, without a server behind it: its port on loopback and its transport.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/clock.h"
#include "common/text/hex.h"
#include "server/peer/handlers/raft_handlers.h"
#include "server/peer/transport.h"
#include "tests/support/peers/port.h"
#include "tests/unit/http/local_port.h"
#include "tests/unit/peer/member_handlers.h"
#include "tests/unit/peer/memory_snapshots.h"

namespace quorate::test {

// The members of a test's cluster and their ports, chosen before any member runs.
struct Town {
  membership::Members members;
  std::map<MemberId, std::string> ports;
  ClusterId cluster{0xc1};

  explicit Town(const std::vector<std::uint64_t>& ids, const std::string& scheme = "http") {
    for (const std::uint64_t id : ids) add(MemberId{id}, scheme);
  }
  void add(MemberId id, const std::string& scheme = "http") {
    const std::string port = std::to_string(free_port());
    ports[id] = port;
    members.restore({id, "m" + to_hex(id), {scheme + "://127.0.0.1:" + port}, {}, false});
  }
};

class PeerHost final : public replica::PeerListener {
 public:
  PeerHost(LocalLoop& loop, const Town& town, MemberId id, const peer::Options& options = {},
           net::Accepts accepts = {}, std::string version = "3.5.30",
           std::string backend_format = {})
      : town_{town},
        me_{id,
            town.cluster,
            std::move(version),
            "3.0.0",
            town.members.find(id)->peer_urls,
            std::move(backend_format)},
        snapshots{loop.events()},
        transport{loop.events(), clock_, Log{}, me_, options, *this, snapshots, network_metrics},
        member_handlers_{town_.members, me_},
        pages_{transport, member_handlers_},
        port_{loop, pages_, std::move(accepts), town.ports.at(id)} {
    transport.set_members(town.members);
  }

  // ---- PeerListener
  void receive(raft::Message message) override {
    received.push_back(message);
    if (on_message) on_message(std::move(message));
  }
  void unreachable(MemberId peer) override { ++losses[peer]; }
  void snapshot_reported(MemberId peer, bool arrived) override {
    reported.emplace_back(peer, arrived);
  }
  void renew_lease(LeaseId id, replica::LeaseRenewed done) override {
    renewed = id;
    done(std::int64_t{id.value() == 0 ? 0 : 77});
  }
  void look_up_lease(LeaseId id, replica::LeaseFound done) override {
    if (id.value() == 0) return done(replica::LeaseView{});
    done(replica::LeaseView{.remaining = 42, .granted = 77, .visit_keys = [](auto visit) {
                              visit("a");
                              visit("b");
                            }});
  }
  void promote_member(MemberId id, replica::MembersChanged done) override {
    const auto* member = town_.members.find(id);
    if (member == nullptr) return done(Error{Code::not_found, "etcdserver: member not found"});
    done(Error{Code::failed_precondition, "etcdserver: can only promote a learner member"});
  }
  void hash_kv(const replica::HashQuery&, replica::KvHashed done) override {
    done(replica::KvHash{});
  }
  void removed() override { was_removed = true; }

  void send(raft::Message message) {
    message.from = me_.member;
    std::vector<raft::Message> messages;
    messages.push_back(std::move(message));
    transport.send(std::move(messages));
  }
  // True if at least `others` peers are active.
  [[nodiscard]] bool has_streams(std::size_t others) const {
    std::size_t active = 0;
    for (const auto& peer : transport.peers()) active += peer.active_since ? 1 : 0;
    return active >= others;
  }

  std::vector<raft::Message> received;
  std::function<void(raft::Message)> on_message;
  std::map<MemberId, int> losses;
  std::vector<std::pair<MemberId, bool>> reported;
  LeaseId renewed;
  bool was_removed = false;

 private:
  Town town_;
  SystemClock clock_;
  peer::Identity me_;

 public:
  MemorySnapshots snapshots;
  metrics::Registry registry;
  metrics::Network network_metrics{registry};
  peer::Transport transport;

 private:
  MemberHandlers member_handlers_;
  peer::RaftHandlers pages_;
  LocalPort port_;
};

}  // namespace quorate::test
