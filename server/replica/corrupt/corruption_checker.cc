#include "server/replica/corrupt/corruption_checker.h"

#include <functional>
#include <utility>

#include "common/text/hex.h"
#include "server/replica/core/consensus.h"
#include "server/replica/core/proposer.h"

namespace quorate::replica {
namespace {

// A sum must read the rows that a compaction has yet to delete. So the sums wait for the end of a
// compaction, but only for so many periods.
constexpr int kPostponedMax = 3;

}  // namespace

void CorruptionChecker::tick() {
  if (core_.consensus.node().role() != raft::Role::leader) return round_.reset();
  const std::uint64_t now = core_.ticks.now();
  if (round_) {
    if (round_->deadline_tick <= now) finish();
    return;
  }
  if (core_.state.members().size() < 2) return;
  if (core_.config.corrupt_check_ticks != 0 && now >= next_whole_tick_) {
    next_whole_tick_ = now + core_.config.corrupt_check_ticks;
    return check_whole_history(HashKind::etcd);
  }
  if (core_.config.hash_check_ticks == 0 || now < next_tick_) return;
  next_tick_ = now + core_.config.hash_check_ticks;
  const auto newest = hashes_.newest();
  const Revision compacted = core_.state.store().compacted();
  const bool lacks_hash = !newest || newest->at != compacted;
  const bool needs_sums = was_incomplete_ || (lacks_hash && hashes_.is_backend_large());
  if (needs_sums && compacted != summed_ && (lacks_hash || newest->at != compared_)) {
    if (hasher_.is_compacting() && postponed_++ < kPostponedMax) return;
    postponed_ = 0;
    return check_whole_history(HashKind::sum);
  }
  if (!newest || newest->at == compared_) return;
  hasher_.find_kept(*newest, begin({HashKind::etcd, newest->at}));
}

// All members begin at once, before another compaction takes this revision from them.
void CorruptionChecker::check_whole_history(HashKind kind) {
  const mvcc::Store& store = core_.state.store();
  const HashQuery query{kind, store.revision(), store.compacted()};
  hasher_.find(query, begin(query));
}

KvHashed CorruptionChecker::begin(const HashQuery& query) {
  const std::uint64_t deadline_tick = core_.ticks.now() + core_.config.hash_timeout_ticks();
  const RequestId id = core_.ids.next();
  round_.emplace(Round{id, query.kind, deadline_tick, core_.state.members().size()});
  const auto response_of = [this, id](MemberId from) {
    return std::bind_front(&CorruptionChecker::responded, this, id, from);
  };
  for (const auto& member : core_.state.members().list()) {
    if (member.id != core_.config.id) peers_.ask_hash(member.id, query, response_of(member.id));
  }
  return response_of(core_.config.id);
}

void CorruptionChecker::responded(RequestId round, MemberId from, const Result<KvHash>& hash) {
  if (!round_ || round_->id != round) return;
  if (hash) round_->tally.add(from, *hash);
  if (hash && from == core_.config.id) round_->own = *hash;
  const bool has_no_sum = !hash && hash.error().code == Code::unimplemented;
  if (round_->kind == HashKind::sum && has_no_sum) hashes_.want();
  if (--round_->responses_pending == 0) finish();
}

void CorruptionChecker::finish() {
  const Round round = *std::exchange(round_, std::nullopt);
  was_incomplete_ = false;
  if (!round.own) return;
  const KvHash& own = *round.own;
  // A member that did not respond is asked again after the next compaction. Asking again now could
  // make a member that has restarted read its whole history each time.
  if (round.kind == HashKind::etcd) compared_ = own.at;
  const auto holders = round.tally.holders(own);
  std::size_t compared = 0;
  for (const auto& [value, members] : holders) compared += members.size();
  if (round.kind == HashKind::sum) {
    // A sum costs little, so a member that has sent none is asked again.
    differing_sums_ = holders.size() > 1 ? compared : 0;
    if (differing_sums_ > 0) return check_whole_history(HashKind::etcd);
    if (compared == core_.state.members().size()) summed_ = own.compacted;
    return;
  }
  was_incomplete_ = compared < core_.state.members().size();
  // If a member with a sum has sent no hash, the check begins again with the sums.
  if (differing_sums_ > 0 && (holders.size() > 1 || compared >= differing_sums_)) {
    summed_ = own.compacted;
    differing_sums_ = 0;
  }
  if (holders.size() == 1) return;
  const auto majority = round.tally.majority(own, core_.state.members().size());
  for (const auto& [value, members] : holders) {
    for (const MemberId member : members) {
      core_.log.error("hash mismatch between members", {{"member-id", to_hex(member)},
                                                        {"compact-revision", own.compacted.value()},
                                                        {"revision", own.at.value()},
                                                        {"hash", value}});
      if (majority && value != *majority) raise_alarm(member);
    }
  }
  if (!majority) raise_alarm(MemberId{});  // as etcd does when it cannot tell who is wrong
}

void CorruptionChecker::raise_alarm(MemberId member) {
  if (core_.state.alarms().has({etcdserverpb::CORRUPT, member})) return;
  etcdserverpb::AlarmRequest request;
  request.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
  request.set_memberid(member.value());
  request.set_alarm(etcdserverpb::CORRUPT);
  // If the proposal is lost, the check after the next compaction finds the same mismatch.
  core_.proposer.propose_own({}, std::move(request), [](const Command&, const Result<Applied>&) {});
}

}  // namespace quorate::replica
