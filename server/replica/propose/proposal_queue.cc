#include "server/replica/propose/proposal_queue.h"

#include <algorithm>
#include <utility>

#include "common/ensure.h"

namespace quorate::replica {

void ProposalQueue::add(RequestId id, raft::Proposal proposal, Deadline deadline) {
  ENSURE(queued_.empty() || queued_.back().id < id);
  ENSURE(queued_.empty() || queued_.back().deadline.tick <= deadline.tick);
  ++size_;
  bytes_ += proposal.data.size();
  queued_.push_back({id, deadline, std::move(proposal)});
}

bool ProposalQueue::remove(RequestId id) {
  const auto found = std::ranges::lower_bound(queued_, id, {}, &Queued::id);
  if (found == queued_.end() || found->id != id || found->is_removed) return false;
  remove(*found);
  return true;
}

void ProposalQueue::remove(Queued& queued) {
  --size_;
  bytes_ -= std::exchange(queued.proposal, {}).data.size();
  queued.is_removed = true;
}

std::vector<RequestId> ProposalQueue::remove_expired(Deadline now) {
  std::vector<RequestId> ids;
  auto each = queued_.begin();
  for (; each != queued_.end(); ++each) {
    if (each->deadline.tick > now.tick && each->deadline.time > now.time) break;
    if (each->is_removed) continue;
    ids.push_back(each->id);
    remove(*each);
  }
  queued_.erase(queued_.begin(), each);
  return ids;
}

ProposalQueue::Batch ProposalQueue::take_all() {
  Batch batch;
  batch.proposals.reserve(size_);
  batch.ids.reserve(size_);
  for (Queued& each : queued_) {
    if (each.is_removed) continue;
    batch.proposals.push_back(std::move(each.proposal));
    batch.ids.push_back(each.id);
  }
  ENSURE(batch.ids.size() == size_);
  queued_.clear();
  size_ = bytes_ = 0;
  return batch;
}

}  // namespace quorate::replica
