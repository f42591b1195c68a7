// Membership changes that are requested on this member. The checks that etcd makes before it
// proposes a change are made here, in etcd's order. The leader repeats the check of the voters
// (change_gate.h). The other checks run when the change is applied.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/text/url.h"
#include "server/replica/base/peer_port.h"
#include "server/replica/core/core.h"
#include "server/replica/members/contacts.h"
#include "server/replica/members/pending_changes.h"
#include "server/replica/propose/proposal_queue.h"

namespace raftpb {
class ConfChange;
}

namespace quorate::replica {

class AutoPromotion;
class ChangeGate;
class VoterCheck;

// Thread: main.
class MemberChanges final : public MemberRequests {
 public:
  using Done = PendingChanges::Done;

  MemberChanges(const Core& core, PeerPort& peers);
  ~MemberChanges() override;
  MemberChanges(const MemberChanges&) = delete;
  MemberChanges& operator=(const MemberChanges&) = delete;

  // ---- Requests

  // `done` gets all members once the change is applied. Proposer::withdraw() cancels a change.
  void add(const std::vector<Url>& peer_urls, membership::MemberKind kind, Done done);
  void remove(MemberId id, Done done);
  void update(MemberId id, std::vector<std::string> peer_urls, Done done);
  void promote(MemberId id, Done done);

  // ---- For the other parts of the replica

  [[nodiscard]] RequestId withdraw(RequestId call) override;
  [[nodiscard]] bool is_awaited(RequestId id) const override { return pending_.contains(id); }
  void respond(RequestId id, const Status& status) override;
  void submit(SharedBytes change, const ChangeOrigin& origin) override;
  [[nodiscard]] bool is_busy() const { return pending_.size() > 0; }
  [[nodiscard]] Contacts& contacts() { return contacts_; }
  [[nodiscard]] const Contacts& contacts() const { return contacts_; }
  void tick();
  // Call after the turn's proposals have left.
  void end_turn();
  void stop(const Error& error) { pending_.fail_all(error); }

 private:
  void add_voter(RequestId call, const membership::Member& member, Done done);
  void remove(RequestId call, MemberId id, Done done);
  void ask_leader_to_promote(MemberId id, Done done);
  [[nodiscard]] Status check_in_sync(MemberId id) const;
  void propose_if_safe(RequestId call, const raftpb::ConfChange& change, Done done);
  void propose(RequestId call, raftpb::ConfChange change, Done done,
               Repeat repeat = Repeat::if_lost);
  [[nodiscard]] const membership::Members& members() const { return core_.state.members(); }

  Core core_;
  PeerPort& peers_;
  Contacts contacts_{core_};
  PendingChanges pending_;
  std::unique_ptr<VoterCheck> voter_check_;
  std::unique_ptr<ChangeGate> gate_;
  std::unique_ptr<AutoPromotion> auto_promotion_;
};

}  // namespace quorate::replica
