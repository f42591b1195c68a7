#include "tests/fuzz/cluster_member.h"

#include <optional>
#include <string>
#include <utility>

#include "common/stop_process.h"
#include "common/text/hex.h"
#include "server/auth/tokens/simple_tokens.h"
#include "server/http/text_handler.h"
#include "server/membership/member_json.h"
#include "server/peer/handlers/raft_handlers.h"
#include "server/replica/replica.h"
#include "tests/fuzz/memory_connection.h"
#include "tests/fuzz/memory_ports.h"
#include "tests/unit/common/fake_clock.h"
#include "tests/unit/peer/memory_snapshots.h"

namespace quorate::fuzz {
namespace {

using raft::MessageType;

constexpr MemberId kOtherMember{2};
constexpr int kTicksOfElections = 25;

struct LastMessage {
  std::string text;
};

class NoHandlers final : public net::Application {
 public:
  net::ResponderPtr open(const net::RequestHead&, net::ExchangePtr exchange) override {
    return http::open_text_handler(std::move(exchange), 404, "404 page not found\n");
  }
};

replica::Config cluster_config() {
  replica::Config out;
  out.id = out.raft.id = kFuzzedMember;
  out.cluster = kFuzzedCluster;
  out.name = "m1";
  out.api_version = "3.5.0";
  return out;
}

raft::Restored cluster_log() {
  raft::Restored out;
  out.conf.voters = {MemberId{1}, MemberId{2}, MemberId{3}};
  return out;
}

// The members have no URLs, so nobody is dialled.
replica::Restored state_at(const raft::SnapshotMeta& place) {
  replica::Restored out;
  out.applied = place.index;
  out.term = place.term;
  for (const MemberId id : place.conf.voters) {
    membership::Member member;
    member.id = id;
    out.buckets.push_back({replica::Bucket::members, to_hex(id), membership::to_json(member)});
  }
  return out;
}

class SnapshotPorts final : public Ports, public replica::SnapshotPort {
 public:
  using Ports::Ports;

  // No row counts as written, so all rows stay in memory.
  void write(replica::BackendBatch,
             Callback<void(const replica::BackendWritten&)> written) override {
    later([written = std::move(written)]() mutable { written({}); });
  }
  void load(const raft::SnapshotMeta& snapshot,
            Callback<void(Result<replica::Restored>)> loaded) override {
    later([state = uploaded.value_or(state_at(snapshot)), loaded = std::move(loaded)]() mutable {
      loaded(std::move(state));
    });
  }

  std::optional<replica::Restored> uploaded;  // if unset, every snapshot is empty
};

}  // namespace

struct ClusterMember::Parts final : replica::PeerListener {
  void start() {
    ENSURE(replica.restore_state(state_at({.conf = cluster_log().conf})));
    replica.start([] {});
    transport.set_members(replica.state().members());
    hear({.type = MessageType::append,
          .term = Term{2},
          .entries = {{Term{2}, Index{1}}, {Term{2}, Index{2}}, {Term{2}, Index{3}}},
          .commit = Index{2}});
  }
  void stand() {
    while (replica.raft_status().role == raft::Role::follower) replica.tick();
    hear({.type = MessageType::pre_vote_response, .term = Term{3}});
    ENSURE(replica.raft_status().role == raft::Role::candidate);
  }
  void win() {
    hear({.type = MessageType::vote_response, .term = Term{3}});
    hear({.type = MessageType::append_response, .term = Term{3}, .index = Index{4}});
    ENSURE(replica.raft_status().role == raft::Role::leader);
  }
  void hear(raft::Message message) {
    message.from = kOtherMember;
    message.to = kFuzzedMember;
    receive(std::move(message));
    settle();
  }

  void settle() {
    do {
      replica.flush();
      loop.run();
      replica.flush();
    } while (!loop.is_idle());
  }

  // ---- PeerListener, as in the server
  void receive(raft::Message message) override { replica.receive(std::move(message)); }
  void unreachable(MemberId peer) override { replica.unreachable(peer); }
  void snapshot_reported(MemberId, bool) override {}
  void renew_lease(LeaseId id, replica::LeaseRenewed done) override {
    leads() ? replica.leases().renew(id, std::move(done)) : done(not_leader());
  }
  void look_up_lease(LeaseId id, replica::LeaseFound done) override {
    leads() ? replica.leases().look_up(id, std::move(done)) : done(not_leader());
  }
  void promote_member(MemberId id, replica::MembersChanged done) override {
    leads() ? replica.members().promote(id, std::move(done)) : done(not_leader());
  }
  void hash_kv(const replica::HashQuery& query, replica::KvHashed done) override {
    replica.hash_kv(query, std::move(done));
  }
  std::optional<replica::Position> position() const override { return replica.position(); }
  void removed() override {}
  [[nodiscard]] bool leads() const { return replica.raft_status().role == raft::Role::leader; }
  static Error not_leader() { return {Code::failed_precondition, "etcdserver: not leader"}; }

  sim::ManualExecutor loop;
  test::MemorySnapshots snapshots{loop};
  // This loop never runs, so no URL in an input can lead to a connection.
  EventLoop network;
  net::Limits limits;
  net::TimerWheel timers;
  metrics::Registry registry;
  metrics::Network network_metrics{registry};
  SnapshotPorts ports{loop};
  FakeClock clock;
  auth::SystemSecrets secrets;
  auth::SimpleTokens tokens{clock, secrets, std::chrono::seconds{300}};
  replica::Replica replica{cluster_config(),
                           {ports, ports, ports, ports, tokens,
                            [](auto password) { return std::string{password}; }, &ports},
                           cluster_log(),
                           Rng{1},
                           clock,
                           Log{}};
  peer::Transport transport{
      network, clock, Log{},     {kFuzzedMember, kFuzzedCluster, "3.5.30", "3.0.0", {}},
      {},      *this, snapshots, network_metrics};
  NoHandlers other_handlers;
  peer::RaftHandlers handlers{transport, other_handlers};
};

ClusterMember::ClusterMember(Scene scene) : parts_{std::make_unique<Parts>()} {
  parts_->start();
  if (scene != Scene::follower) parts_->stand();
  if (scene == Scene::leader) parts_->win();
}

ClusterMember::~ClusterMember() {
  parts_->loop.drop();
}

void ClusterMember::receive(raft::Message message) {
  parts_->receive(std::move(message));
  parts_->settle();
}

void ClusterMember::serve(Protocol protocol, Reading reading, std::string_view bytes,
                          std::size_t chunk_bytes) {
  Parts& p = *parts_;
  MemoryConnection connection{protocol, reading,  p.handlers,
                              p.limits, p.timers, [&] { p.settle(); }};
  connection.send(bytes, chunk_bytes);
  connection.close();
}

void ClusterMember::restore_state(const replica::Restored& state) {
  parts_->ports.uploaded = state;
  parts_->receive({.type = MessageType::snapshot,
                   .to = kFuzzedMember,
                   .from = kOtherMember,
                   .term = Term{2},
                   .snapshot = raft::SnapshotMeta{state.applied, state.term, cluster_log().conf}});
  parts_->settle();
}

void ClusterMember::pass_time() {
  for (int i = 0; i < kTicksOfElections; ++i) {
    parts_->replica.tick();
    parts_->settle();
  }
}

bool keeps_invariants(FunctionRef<void()> work) {
  set_last_speaker([](std::string_view message) { throw LastMessage{std::string{message}}; });
  bool are_kept = true;
  try {
    work();
  } catch (const LastMessage& last) {
    are_kept = last.text.find("broken invariant") == std::string::npos;
    if (!are_kept) print_error(last.text);
  }
  set_last_speaker(print_error);
  return are_kept;
}

}  // namespace quorate::fuzz
