#include "server/replica/storage/compaction_hashes.h"

#include <algorithm>
#include <utility>

namespace quorate::replica {

CompactionHashes::~CompactionHashes() {
  if (making_) making_->read->cancel();
}

void CompactionHashes::add(Revision at, Revision before, Callback<void()> done) {
  if (wanted_ == 0 && is_large_()) return done();
  if (wanted_ > 0) --wanted_;
  making_.emplace(Making{
      {at, before}, mvcc::HistoryHash::of_compaction(store_, at, before), {}, std::move(done), {}});
  making_->read = make_read_(*this);
  making_->read->start(making_->hash);
}

void CompactionHashes::find(Revision at, Found found) {
  if (at == store_.compacted()) want();
  if (making_ && making_->result.at == at) {
    making_->waiting.push_back(std::move(found));
    return;
  }
  const auto kept = std::find_if(kept_.begin(), kept_.end(),
                                 [&](const CompactionHash& each) { return each.at == at; });
  found(kept == kept_.end() ? std::nullopt : std::optional{*kept});
}

HistoryConsumer::Wants CompactionHashes::on_rows(std::span<const mvcc::RowPtr> rows) {
  for (const auto& row : rows) {
    if (making_->hash.add(*row)) continue;
    on_end();
    return Wants::nothing;
  }
  return Wants::more;
}

void CompactionHashes::on_end() {
  making_->result.value = making_->hash.value();
  kept_.push_back(making_->result);
  if (kept_.size() > kKept) kept_.pop_front();
  finish(making_->result);
}

// The compaction goes on without a hash. If the fault affects it, it will meet the fault itself.
void CompactionHashes::on_failed(const Error& /*error*/) {
  finish(std::nullopt);
}

void CompactionHashes::finish(std::optional<CompactionHash> result) {
  Making made = std::move(*making_);
  making_.reset();
  for (auto& each : made.waiting) each(result);
  made.done();
}

}  // namespace quorate::replica
