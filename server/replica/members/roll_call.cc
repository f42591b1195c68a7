#include "server/replica/members/roll_call.h"

#include <utility>

namespace quorate::replica {

void RollCall::begin(const std::vector<MemberId>& members, IsEnough is_enough, Done done) {
  std::vector<MemberId> others = members;
  std::erase(others, core_.config.id);
  const RequestId id = core_.ids.next();
  const auto deadline = core_.ticks.now() + std::uint64_t{2} * core_.config.raft.election_ticks;
  rounds_.emplace(
      id, Round{{core_.config.id}, others.size(), deadline, std::move(is_enough), std::move(done)});
  for (const MemberId member : others) {
    peers_.probe(member, [this, id, member](const Result<std::optional<Position>>& position) {
      const auto round = rounds_.find(id);
      if (round == rounds_.end()) return;
      --round->second.silent;
      if (position) round->second.present.insert(member);
      finish_if_due(id);
    });
  }
  finish_if_due(id);
}

void RollCall::tick() {
  while (!rounds_.empty() && rounds_.begin()->second.deadline_tick <= core_.ticks.now()) {
    finish_if_due(rounds_.begin()->first);
  }
}

void RollCall::finish_if_due(RequestId id) {
  const auto found = rounds_.find(id);
  if (found == rounds_.end()) return;
  const Round& round = found->second;
  const bool is_over = round.silent == 0 || round.deadline_tick <= core_.ticks.now();
  if (!is_over && !round.is_enough(round.present)) return;
  Round ended = std::move(rounds_.extract(found).mapped());
  ended.done(ended.present);
}

}  // namespace quorate::replica
