// A starting member compares its history with that of the other voters before it serves clients.
// Raft cannot see such a difference: members that were restored from different snapshots have the
// same log.
//
// With each voter, the check has two steps:
//   1. Compare positions. A member that has applied more cannot have an older revision.
//   2. Compare the hashes of the history as it was at the voter's position. This step does not
//      wait for the first, because the voter may soon compact that position.
//
// The member serves when a majority of the voters has its history, and halts when no majority can.
// With a large backend, step 2 compares sums first. Only if those differ or are missing do both
// sides read their whole history. So only as many voters take step 2 as a majority needs.
#pragma once

#include <map>
#include <optional>

#include "server/replica/core/core.h"
#include "server/replica/corrupt/hash_tally.h"
#include "server/replica/corrupt/kv_hasher.h"

namespace quorate::replica {

// Thread: main.
class HistoryCheck {
 public:
  // The arguments must outlive this check.
  HistoryCheck(const Core& core, KvHasher& hasher, PeerPort& peers)
      : core_{core}, hasher_{hasher}, peers_{peers} {}

  // Requires: the member has caught up with the cluster since its start.
  void start(Callback<void()> passed);
  void end_turn();

 private:
  enum class Step : std::uint8_t {
    pausing,  // until `due_tick`
    probing,  // waits for its position
    queued,   // waits until a majority needs its hash
    hashing,
    // The results.
    same,
    different,
    incomparable,  // its version has no comparable hash, or it has moved
  };
  struct Voter {
    Step step = Step::pausing;
    RequestId attempt{};           // responses to earlier attempts are ignored
    std::uint64_t since_tick = 0;  // when the step began
    std::uint64_t due_tick = 0;
    bool has_failed = false;
    bool may_sum = true;
    HashKind kind = HashKind::etcd;  // of this attempt
    int blind_attempts = 0;          // attempts to compare hashes without a position
    std::optional<Position> position{};
    std::optional<KvHash> first_hash{};  // ours or the voter's, whichever came first
    MemberId origin{};                   // of the voter's backend, if its hash has told
  };
  struct Tally {
    std::size_t voters = 0;
    std::size_t same = 0;  // this member included
    std::size_t different = 0;
    std::size_t incomparable = 0;
    std::size_t untried = 0;  // no result and no failure yet
    std::size_t hashing = 0;  // not counting those that have taken longer than a request timeout

    [[nodiscard]] std::size_t majority() const { return majority_of(voters); }
  };

  void follow_members();
  [[nodiscard]] Tally tally() const;
  [[nodiscard]] bool decide(const Tally& tally);
  void advance(MemberId id, Voter& voter);
  void probe(MemberId id, Voter& voter);
  void probed(Voter& voter, const Result<std::optional<Position>>& position);
  [[nodiscard]] bool has_moved(MemberId id) const;
  [[nodiscard]] bool is_contradicted_by(const Voter& voter) const;
  void hash(MemberId id, Voter& voter);
  void hashed(Voter& voter, const Result<KvHash>& kv_hash);
  void enter(Voter& voter, Step step, std::uint64_t ticks = 0) const;
  void retry(Voter& voter) const;
  [[nodiscard]] Voter* find(MemberId id, RequestId attempt);
  [[nodiscard]] std::vector<std::string> names_at(Step step) const;
  void pass(const Tally& tally);
  void fail(const Tally& tally);

  Core core_;
  KvHasher& hasher_;
  PeerPort& peers_;
  Callback<void()> passed_;           // null: no check is under way
  std::map<MemberId, Voter> voters_;  // the others
  Position at_start_;
  std::uint64_t start_tick_ = 0;
  std::uint64_t report_tick_ = 0;
};

}  // namespace quorate::replica
