#include "server/replica/propose/sent_proposals.h"

#include <algorithm>

#include "common/ensure.h"

namespace quorate::replica {
namespace {

// A late batch is more often slow than lost, and copies would slow its link down further. So a
// batch waits one more tick for each kResentBytesPerTick of its size. One tick resends about that
// many bytes.
constexpr std::size_t kResentBytesPerTick = std::size_t{128} << 10;
constexpr std::uint32_t kResendsMax = 8;

bool is_harmless_twice(const OwnProposal& each) {
  return each.repeat == Repeat::freely;
}

std::size_t bytes_in(const SentProposals::Batch& batch) {
  std::size_t bytes = 0;
  for (const OwnProposal& each : batch.proposals) bytes += each.proposal.data.size();
  return bytes;
}

}  // namespace

std::uint64_t SentProposals::add(Term term, Route route, std::vector<OwnProposal> proposals,
                                 std::uint64_t tick) {
  ENSURE(batches_.empty() || batches_.back().term <= term);
  // An unpinned proposal may still commit in a later term, so it never counts as lost. Keep only
  // those that are harmless to repeat.
  if (route == Route::unpinned) std::erase_if(proposals, std::not_fn(is_harmless_twice));
  std::erase_if(proposals, [](const OwnProposal& each) { return each.repeat == Repeat::once; });
  ++last_number_;
  if (!proposals.empty()) {
    batches_.push_back({term, route, last_number_, std::move(proposals), tick});
  }
  return last_number_;
}

void SentProposals::withdraw(RequestId id) {
  if (!is_awaited_(id)) return;
  for (Batch& batch : batches_) {
    const auto found = std::ranges::lower_bound(batch.proposals, id, {}, &OwnProposal::id);
    if (found == batch.proposals.end() || found->id != id) continue;
    found->is_withdrawn = true;
    return;
  }
}

std::vector<OwnProposal> SentProposals::snapshot_received(Term term) {
  snapshot_term_ = std::max(snapshot_term_, term);
  forget_all();
  std::vector<OwnProposal> again;
  for (Batch& batch : batches_) {
    if (batch.term > term) break;
    batch.may_be_in_snapshot = true;
    for (const OwnProposal& each : batch.proposals) {
      if (is_harmless_twice(each)) again.push_back(each);
    }
    std::erase_if(batch.proposals, is_harmless_twice);
  }
  return again;
}

SentProposals::Settled SentProposals::settle(Term applied) {
  Settled settled;
  for (; has_any_before(std::max(applied, snapshot_term_)); batches_.pop_front()) {
    Batch& batch = batches_.front();
    for (OwnProposal& each : batch.proposals) {
      if (!is_awaited_(each.id)) continue;
      if (batch.may_be_in_snapshot) {
        settled.unknown.push_back(each.id);
      } else if (each.is_withdrawn) {
        settled.withdrawn.push_back(each.id);
      } else {
        settled.lost.push_back(std::move(each));
      }
    }
  }
  forget_oldest();
  return settled;
}

std::vector<SentProposals::Batch> SentProposals::resend(Term term, Deadline now) {
  forget_all();
  std::vector<Batch> due;
  std::size_t due_bytes = 0;
  for (Batch& batch : batches_) {
    if (due_bytes >= kResentBytesPerTick) break;
    if (batch.term != term || batch.route != Route::pinned || batch.resends == kResendsMax)
      continue;
    const std::uint64_t wait = resend_ticks_ + bytes_in(batch) / kResentBytesPerTick;
    if (now.tick < batch.sent_tick + (wait << batch.resends)) continue;
    batch.sent_tick = now.tick;
    ++batch.resends;
    Batch copy = batch;
    std::erase_if(copy.proposals, [&](const OwnProposal& each) {
      return each.is_withdrawn || each.deadline.has_come(now);
    });
    due_bytes += bytes_in(copy);
    if (!copy.proposals.empty()) due.push_back(std::move(copy));
  }
  return due;
}

// Runs in every turn, so it stops at the first proposal whose caller still waits.
void SentProposals::forget_oldest() {
  for (; !batches_.empty(); batches_.pop_front()) {
    std::vector<OwnProposal>& proposals = batches_.front().proposals;
    while (!proposals.empty() && !is_awaited_(proposals.back().id)) proposals.pop_back();
    if (!proposals.empty()) return;
  }
}

void SentProposals::forget_all() {
  for (Batch& batch : batches_) {
    std::erase_if(batch.proposals, [&](const OwnProposal& each) { return !is_awaited_(each.id); });
  }
  std::erase_if(batches_, [](const Batch& batch) { return batch.proposals.empty(); });
}

}  // namespace quorate::replica
