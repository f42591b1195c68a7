// --strict-reconfig-check: decides whether a change of the voters could cost the quorum. The rules
// are in server/membership/reconfiguration.h; this class finds the facts for them.
#pragma once

#include <optional>

#include "server/replica/core/core.h"
#include "server/replica/members/roll_call.h"

namespace raftpb {
class ConfChange;
}

namespace quorate::replica {

// Thread: main.
class VoterCheck {
 public:
  using Done = Callback<void(const Status&)>;
  // The voters that must respond for the addition of another.
  enum class Needed : bool { all, majority_afterwards };

  // The arguments must outlive this object.
  VoterCheck(const Core& core, PeerPort& peers) : core_{core}, roll_call_{core, peers} {}

  // Judges the change by the members that this member has applied. `done` gets the client's error
  // if the change is unsafe. It is called at once, or after a roll call. A change that leaves the
  // voters alone passes, and so does every change if the flag is off.
  void begin(const raftpb::ConfChange& change, Needed needed, Done done);
  void tick() { roll_call_.tick(); }

 private:
  void check_removal(MemberId id, Done done);
  void check_promotion(MemberId id, Done done);
  void check_addition(MemberId id, Needed needed, Done done);
  // `is_safe` says whether the members that respond are enough for the change.
  void call_roll(RollCall::IsEnough is_safe, std::optional<MemberId> removed, Done done);
  void log_refusal(const RollCall::Present& present) const;
  [[nodiscard]] const membership::Members& members() const { return core_.state.members(); }

  Core core_;
  RollCall roll_call_;
};

}  // namespace quorate::replica
