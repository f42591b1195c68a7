#include "tests/sim/clients/range_call.h"

#include "tests/sim/failure.h"
#include "tests/sim/row_check.h"

namespace quorate::sim {

RangeCall::~RangeCall() {
  if (read_) read_->cancel();
}

void RangeCall::confirm_and_start() {
  member_.replica().reads().confirm([self = weak_from_this()](const Status& status) {
    const auto call = self.lock();
    if (!call) return;
    if (!status) return call->on_failed(status.error());
    call->start();
  });
}

void RangeCall::start() {
  replica::RangeQuery query;
  query.key = std::string(1, '\0');
  query.range_end = std::string(1, '\0');
  query.op.at = Revision{at_};
  read_ = member_.replica().reads().make_range_read(std::move(query), *this);
  read_->start();
}

void RangeCall::on_begin(Revision newest, Revision at) {
  member_.show();
  claim(newest.value() <= model_.revision(), "a read sees only what is committed");
  revision_ = at.value();
}

bool RangeCall::on_rows(std::span<const mvcc::RowPtr> rows) {
  rows_.insert(rows_.end(), rows.begin(), rows.end());
  return true;
}

void RangeCall::on_done(std::int64_t count, bool has_more) {
  is_done_ = true;
  const auto truth = model_.state_at(revision_);
  claim(!has_more && count == static_cast<std::int64_t>(truth.size()),
        "a read counts the keys there are");
  claim(rows_.size() == truth.size(), "a read finds all keys");
  for (std::size_t i = 0; i < truth.size(); ++i) {
    claim_same(*rows_[i], *truth[i], "a read sees the state of its revision");
  }
  rows_.clear();
  done_(revision_);
}

void RangeCall::on_failed(const Error& error) {
  is_done_ = true;
  const bool is_compacted = error.message.ends_with("has been compacted");
  claim(!is_compacted || (at_ != 0 && at_ < model_.compacted()),
        "only what is compacted cannot be read");
  claim(!error.message.ends_with("is a future revision") || at_ != 0,
        "only what is to come cannot be read yet");
}

}  // namespace quorate::sim
