#include "server/replica/corrupt/history_check.h"

#include <algorithm>
#include <utility>

#include "common/text/comma_list.h"
#include "common/text/hex.h"
#include "server/replica/base/errors.h"
#include "server/replica/core/consensus.h"

namespace quorate::replica {
namespace {

// A voter without a position runs etcd. After so many attempts it counts as one that cannot
// compare.
constexpr int kBlindAttemptsMax = 3;

// Requires: earlier.applied <= later.applied.
bool can_follow(const Position& earlier, const Position& later) {
  return earlier.revision <= later.revision && earlier.compacted <= later.compacted;
}

}  // namespace

void HistoryCheck::start(Callback<void()> passed) {
  follow_members();
  if (!core_.config.checks_history_at_start || voters_.empty()) return passed();
  core_.log.info("starting initial corruption check",
                 {{"local-member-id", to_hex(core_.config.id)}});
  passed_ = std::move(passed);
  at_start_ = core_.consensus.position();
  start_tick_ = core_.ticks.now();
  report_tick_ = core_.ticks.deadline();
}

void HistoryCheck::end_turn() {
  if (!passed_) return;
  follow_members();
  for (auto& [id, voter] : voters_) advance(id, voter);
  if (decide(tally()) || core_.ticks.now() < report_tick_) return;
  report_tick_ = core_.ticks.deadline();
  core_.log.warn("this member serves no clients until a majority has confirmed its history",
                 {{"same", names_at(Step::same)},
                  {"different", names_at(Step::different)},
                  {"still-hashing", names_at(Step::hashing)}});
}

void HistoryCheck::follow_members() {
  std::map<MemberId, Voter> before = std::exchange(voters_, {});
  for (const auto& member : core_.state.members().list()) {
    if (!member.is_learner && member.id != core_.config.id) voters_[member.id] = before[member.id];
  }
}

// ---- The result

HistoryCheck::Tally HistoryCheck::tally() const {
  const auto* const me = core_.state.members().find(core_.config.id);
  Tally out;
  out.same = me != nullptr && !me->is_learner ? 1 : 0;
  out.voters = voters_.size() + out.same;
  for (const auto& [id, voter] : voters_) {
    const bool is_slow = core_.ticks.now() - voter.since_tick > core_.config.request_timeout_ticks;
    if (voter.step == Step::same) ++out.same;
    if (voter.step == Step::different) ++out.different;
    if (voter.step == Step::incomparable) ++out.incomparable;
    if (voter.step == Step::hashing && !is_slow) ++out.hashing;
    if (voter.step < Step::same && !voter.has_failed) ++out.untried;
  }
  return out;
}

bool HistoryCheck::decide(const Tally& tally) {
  const bool is_complete = tally.same + tally.different + tally.incomparable == tally.voters;
  const bool is_unopposed = tally.different == 0 && tally.untried == 0 &&
                            tally.same + tally.incomparable >= tally.majority();
  const bool is_outvoted = tally.voters - tally.different < tally.majority();
  const bool has_plurality = is_complete && !is_outvoted && tally.same > tally.different;
  if (tally.same >= tally.majority() || is_unopposed || has_plurality) {
    pass(tally);
  } else if (is_outvoted || is_complete) {
    fail(tally);
  }
  return !passed_;
}

void HistoryCheck::pass(const Tally& tally) {
  if (tally.same >= tally.majority()) {
    const bool has_read = std::ranges::any_of(voters_, [](const auto& each) {
      return each.second.step == Step::same && each.second.kind == HashKind::etcd;
    });
    core_.log.info(
        "initial corruption checking passed; no corruption",
        {{"local-member-id", to_hex(core_.config.id)}, {"compared", has_read ? "hashes" : "sums"}});
  } else {
    core_.log.info(
        "skipped the initial corruption check: other members run another version, or do not "
        "respond at their peer URLs",
        {{"members", names_at(Step::incomparable)}});
  }
  voters_.clear();
  std::exchange(passed_, nullptr)();
}

void HistoryCheck::fail(const Tally& tally) {
  passed_ = nullptr;
  const std::string message =
      "found data inconsistency with peers: the history of this member differs from that of " +
      join_commas(names_at(Step::different)) +
      ". Either the members were not restored from the same snapshot, or a data directory is "
      "corrupt. If the data of the others is right: " +
      std::string{kHowToReplaceMember} +
      ". If the data of this member is right: stop all members, and restore all from the same "
      "snapshot, with the same release and --bump-revision. "
      "--experimental-initial-corrupt-check=false skips this check";
  // Without an independent majority against this member, the others may be the corrupt ones.
  std::vector<MemberId> origins;
  for (const auto& [id, voter] : voters_) {
    if (voter.step == Step::different) origins.push_back(voter.origin);
  }
  if (is_independent_majority(origins, tally.voters)) return core_.lifecycle.halt_corrupt(message);
  core_.lifecycle.halt(message +
                       ". --auto-repair does not decide this: those members are not a majority, or "
                       "may be copies of one another");
}

std::vector<std::string> HistoryCheck::names_at(Step step) const {
  std::vector<std::string> names;
  for (const auto& [id, voter] : voters_) {
    if (voter.step != step) continue;
    const std::string& name = core_.state.members().find(id)->name;
    names.push_back(name.empty() ? to_hex(id) : name);
  }
  return names;
}

// ---- The steps with one voter

void HistoryCheck::advance(MemberId id, Voter& voter) {
  const bool has_position = voter.step == Step::queued || voter.step == Step::hashing;
  if (has_position && is_contradicted_by(voter)) {
    voter.attempt = {};
    return enter(voter, Step::different);
  }
  if (voter.step == Step::queued) return hash(id, voter);
  if (voter.step >= Step::same || core_.ticks.now() < voter.due_tick) return;
  voter.step == Step::pausing ? probe(id, voter) : retry(voter);
}

void HistoryCheck::probe(MemberId id, Voter& voter) {
  enter(voter, Step::probing, core_.config.request_timeout_ticks);
  voter.attempt = core_.ids.next();
  peers_.probe(id, [this, id, attempt = voter.attempt](const auto& position) {
    Voter* const asked = find(id, attempt);
    if (asked == nullptr) return;
    if (!position && has_moved(id)) return enter(*asked, Step::incomparable);
    probed(*asked, position);
  });
}

// True if a voter that has not responded at its peer URL for some time takes part in Raft. This
// member must serve then, or nobody could run `member update` here.
bool HistoryCheck::has_moved(MemberId id) const {
  if (core_.ticks.now() <= start_tick_ + core_.config.request_timeout_ticks) return false;
  const raft::Node& node = core_.consensus.node();
  return node.leader() == id || std::ranges::any_of(node.progress(), [&](const auto& peer) {
           return peer.id == id && peer.recently_active;
         });
}

void HistoryCheck::probed(Voter& voter, const Result<std::optional<Position>>& position) {
  if (!position) return retry(voter);
  voter.position = *position;
  if (!voter.position) return enter(voter, Step::queued);
  if (voter.position->applied < at_start_.applied) {
    voter.has_failed = core_.ticks.now() > start_tick_ + core_.config.request_timeout_ticks;
    return enter(voter, Step::pausing, 1);
  }
  enter(voter, can_follow(at_start_, *voter.position) ? Step::queued : Step::different);
}

bool HistoryCheck::is_contradicted_by(const Voter& voter) const {
  const Position own = core_.consensus.position();
  const Position theirs = voter.position.value_or(own);
  return own.applied >= theirs.applied && !can_follow(theirs, own);
}

void HistoryCheck::hash(MemberId id, Voter& voter) {
  if (const Tally now = tally(); now.same + now.hashing >= now.majority()) return;
  enter(voter, Step::hashing, core_.config.hash_timeout_ticks());
  voter.first_hash.reset();
  if (!voter.position) voter.may_sum = false;
  voter.kind = voter.may_sum ? hasher_.quickest() : HashKind::etcd;
  // At the revision of a compaction, a member may return the hash that it kept from before that
  // compaction. So ask for the newest revision instead.
  const Position theirs = voter.position.value_or(core_.consensus.position());
  HashQuery query{voter.kind, theirs.revision == theirs.compacted ? Revision{} : theirs.revision};
  if (voter.position) query.compacted = theirs.compacted;
  const auto take = [this, id, attempt = voter.attempt](const Result<KvHash>& hash) {
    if (Voter* const asked = find(id, attempt)) hashed(*asked, hash);
  };
  peers_.ask_hash(id, query, [this, id, attempt = voter.attempt, take](const Result<KvHash>& hash) {
    Voter* const asked = find(id, attempt);
    if (asked != nullptr && hash) asked->origin = hash->origin;
    take(hash);
  });
  hasher_.find(query, [this, take](const Result<KvHash>& hash) {
    if (hash || hash.error().code != Code::data_loss || !passed_) return take(hash);
    core_.lifecycle.halt(
        "this member cannot check its history: " + hash.error().message +
        ". Check the disk. If the file is corrupt: " + std::string{kHowToReplaceMember});
  });
}

void HistoryCheck::hashed(Voter& voter, const Result<KvHash>& hash) {
  if (hash && !voter.first_hash) {
    voter.first_hash = *hash;
    return;
  }
  const bool is_compared = hash && are_comparable(*voter.first_hash, *hash);
  if (is_compared && hash->value == voter.first_hash->value) return enter(voter, Step::same);
  const bool has_no_hash = !hash && hash.error().code == Code::unimplemented;
  if (voter.kind == HashKind::sum && (is_compared || has_no_hash)) {
    voter.may_sum = false;
    voter.attempt = {};
    return enter(voter, Step::pausing);
  }
  if (is_compared) return enter(voter, Step::different);
  retry(voter);
  if (has_no_hash || (!voter.position && ++voter.blind_attempts >= kBlindAttemptsMax)) {
    enter(voter, Step::incomparable);
  }
}

void HistoryCheck::enter(Voter& voter, Step step, std::uint64_t ticks) const {
  voter.step = step;
  voter.since_tick = core_.ticks.now();
  voter.due_tick = voter.since_tick + ticks;
}

void HistoryCheck::retry(Voter& voter) const {
  voter.has_failed = true;
  voter.attempt = {};
  enter(voter, Step::pausing, core_.config.read_retry_ticks);
}

HistoryCheck::Voter* HistoryCheck::find(MemberId id, RequestId attempt) {
  const auto found = voters_.find(id);
  return found != voters_.end() && found->second.attempt == attempt ? &found->second : nullptr;
}

}  // namespace quorate::replica
