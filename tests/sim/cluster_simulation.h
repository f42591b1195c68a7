// Clusters of members as they are in production, with clients that read, write, watch and hold
// leases.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "tests/sim/clients/clients.h"
#include "tests/sim/clients/lease_clients.h"
#include "tests/sim/clients/operators.h"
#include "tests/sim/clients/promotion_checker.h"
#include "tests/sim/clients/watch_client.h"
#include "tests/sim/model.h"
#include "tests/sim/replica_member.h"
#include "tests/sim/simulation.h"
#include "tests/sim/space/space_scenario.h"

namespace quorate::sim {

class ClusterSimulation final : public Simulation, public Observer {
 public:
  explicit ClusterSimulation(const RunOptions& options);

 private:
  // ---- Simulation
  void choose(Rng& rng) override;
  std::unique_ptr<Member> make_member(MemberId id,
                                      const std::vector<MemberId>& initial_members) override;
  [[nodiscard]] const raft::Config* raft_config() const override { return &config_.raft; }
  bool add_learner(Member& leader) override;
  void ask(Member& member) override;
  void demand(Member& leader) override;
  [[nodiscard]] bool is_served() const override;

  // ---- Observer
  void ticks(ReplicaMember& member) override;
  void writes(const raft::Persist& persist) override;
  void stepped(const ReplicaMember& member) override;

  void check_expiry(const etcdserverpb::InternalRaftRequest& request, Term term);
  void learn(const raft::Entry& entry);
  void learn_request(const etcdserverpb::InternalRaftRequest& request);
  void learn_change(const raft::Entry& entry);
  void check_backend(const ReplicaMember& member);
  void back_up(ReplicaMember& member);
  void disturb_watcher(ReplicaMember& member);
  void change_members();
  void set_clock();
  void fill_disk();
  void move_leader(MemberId to);
  void hinder_promotion(ReplicaMember& learner);

  bool uses_sqlite_;
  bool has_rollbacks_ = false;
  replica::Config config_;
  std::unordered_map<std::uint64_t, raft::Entry> entries_;  // by index and term
  std::map<RequestId, Term> expiries_;  // a leader's own revokes and checkpoints, and their terms
  Model model_;
  Clients clients_;
  LeaseClients leases_;
  Operators operators_;
  std::optional<SpaceScenario> space_;
  std::vector<std::unique_ptr<WatchClient>> watchers_;
  // Shared with the members, whose log it is.
  std::shared_ptr<PromotionChecker> promotions_ = std::make_shared<PromotionChecker>(
      world().scheduler, [this] { count("automatic promotions"); });
  std::map<MemberId, int> learner_ticks_;  // for how long each has waited for its promotion
  Time next_demand_{};
  bool has_promoted_all_ = false;
  // The hash of the buckets at each applied index. It must be the same on all members.
  std::map<Index, std::size_t> buckets_;
  struct Seen {
    Index applied;
    RowNumber last_row;
    mvcc::RevisionPair last;  // the revision of that row
  };
  std::map<MemberId, Seen> seen_;  // how far each member's backend was checked
  std::set<RequestId> changes_;    // the committed changes of the members
  std::set<MemberId> machines_;    // members that were started at least once
};

}  // namespace quorate::sim
