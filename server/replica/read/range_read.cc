#include "server/replica/read/range_read.h"

#include <algorithm>
#include <utility>

#include "server/replica/base/errors.h"

namespace quorate::replica {
namespace {

// Small enough to spread a list of 1,000 keys over all reader threads.
constexpr std::size_t kKeysPerSlice = 250;
// The first slice is small, because each row may be as large as a request.
constexpr std::size_t kKeysOfFirstSlice = 16;
constexpr std::size_t kBytesPerRangeSlice = std::size_t{1} << 20;
// The most bytes that the main thread takes from memory for a slice. More are worth the trip to a
// reader thread.
constexpr std::size_t kBytesAtOnce = std::size_t{32} << 10;
// Keeps two reader threads busy while the consumer takes another slice.
constexpr std::size_t kSlicesAhead = 4;

}  // namespace

RangeRead::RangeRead(const ReadContext& context, RangeQuery query, RangeConsumer& consumer)
    : context_{context},
      query_{std::move(query)},
      consumer_{&consumer},
      keys_per_slice_{kKeysOfFirstSlice} {
  query_.op.range = mvcc::KeyRange::of(query_.key, query_.range_end);
  if (needs_all_rows(query_.op)) arranger_ = std::make_unique<mvcc::Arranger>(query_.op);
}

// True if the index alone can serve the read. It has everything but the values.
bool RangeRead::needs_no_values() const {
  return query_.op.is_keys_only && query_.op.target != mvcc::SortTarget::value;
}

void RangeRead::start() {
  const auto self = shared_from_this();  // the consumer may release this read when it is done
  const auto at = context_.store.read_revision(query_.op.at);
  if (!at) return fail(at.error());
  pin_ = context_.pins.take();
  scan_ = std::make_unique<mvcc::RangeScan>(context_.store.scan(query_.op, *at));
  consumer_->on_begin(context_.store.revision(), *at);
  if (consumer_ == nullptr) return;
  fill();
}

void RangeRead::resume() {
  const auto self = shared_from_this();
  is_paused_ = false;
  deliver();
}

void RangeRead::cancel() {
  consumer_ = nullptr;
  drop_arranged();
}

RangeQuery RangeRead::take_back() {
  cancel();
  return std::move(query_);
}

// Fetches slices ahead of the consumer, one per turn so that other work goes on in between.
void RangeRead::fill() {
  is_scheduled_ = false;
  if (consumer_ == nullptr) return;
  if (pin_.is_void()) return fail(state_replaced());
  if (!is_scanned_ && slices_.size() < slices_ahead()) fetch_slice();
  deliver();
}

std::size_t RangeRead::slices_ahead() const {
  return row_bytes_ > 0 ? kSlicesAhead : 1;
}

void RangeRead::fetch_slice() {
  std::vector<RowNumber> numbers;
  Rows::Expected expected;
  std::vector<mvcc::RowPtr> known;  // without values
  const bool needs_values = !needs_no_values();
  const std::int64_t limit = is_arranged() ? 0 : query_.op.limit;
  const auto take = [&](const mvcc::Found& found) {
    // The scan goes one key past the limit to learn whether there are more.
    has_more_ = limit > 0 && ++wanted_ > limit;
    if (has_more_) return;
    numbers.push_back(found.row);
    expected.emplace_back(found);
    if (needs_values) return;
    if (auto row = context_.store.row_without_value(found)) known.push_back(std::move(row));
  };
  is_scanned_ = scan_->advance(context_.store.index(), keys_per_slice_, take);
  const std::size_t slice = first_slice_ + slices_.size();
  slices_.emplace_back();
  if (known.size() == numbers.size()) return arrived(slice, std::move(known));
  if (numbers.size() * row_bytes_ <= kBytesAtOnce) {
    auto found = context_.rows.find_in_memory(numbers, expected, kBytesAtOnce);
    if (found) return arrived(slice, std::move(*found));
  }
  fetch_in_turn(slice, std::move(numbers), std::move(expected));
}

void RangeRead::fetch_in_turn(std::size_t slice, std::vector<RowNumber> numbers,
                              Rows::Expected expected) {
  context_.gate.enter([self = shared_from_this(), slice, numbers = std::move(numbers),
                       expected = std::move(expected)]() mutable {
    if (self->pin_.is_void()) self->fail(state_replaced());
    if (self->consumer_ == nullptr || !self->consumer_->has_capacity())
      return self->context_.gate.leave();
    const auto done = [self, slice](auto read) {
      self->arrived(slice, std::move(read));
      // Admit the next read in another turn, because rows from memory arrive at once.
      self->context_.tasks.later([&gate = self->context_.gate] { gate.leave(); });
    };
    const Rows::Encode encode = self->is_arranged() ? nullptr : self->consumer_->encoder();
    if (encode == nullptr) return self->context_.rows.fetch(numbers, std::move(expected), done);
    self->context_.rows.encode(numbers, std::move(expected), encode, done);
  });
}

void RangeRead::arrived(std::size_t slice, Result<std::vector<mvcc::RowPtr>> rows) {
  if (!rows) return fail(rows.error());
  std::size_t bytes = 0;
  for (const auto& row : *rows) bytes += row->footprint();
  learn_row_size(rows->size(), bytes);
  take(slice, {.is_ready = true, .rows = std::move(*rows)});
}

void RangeRead::arrived(std::size_t slice, Result<Rows::Encoded> encoded) {
  if (!encoded) return fail(encoded.error());
  learn_row_size(encoded->rows, encoded->footprint);
  take(slice, {.is_ready = true, .chunks = std::move(encoded->chunks)});
}

void RangeRead::learn_row_size(std::size_t rows, std::size_t bytes) {
  if (rows == 0) return;
  row_bytes_ = bytes / rows;
  keys_per_slice_ = std::clamp(kBytesPerRangeSlice / row_bytes_, kKeysOfFirstSlice, kKeysPerSlice);
}

void RangeRead::take(std::size_t number, Slice slice) {
  if (consumer_ == nullptr) return;
  slices_[number - first_slice_] = std::move(slice);
  if (!is_scheduled_) deliver();
}

void RangeRead::deliver() {
  while (consumer_ != nullptr && !is_paused_ && !slices_.empty() && slices_.front().is_ready) {
    Slice slice = std::move(slices_.front());
    slices_.pop_front();
    ++first_slice_;
    deliver_slice(slice);
  }
  if (consumer_ == nullptr || is_paused_) return;
  if (is_scanned_ && slices_.empty()) return finish();
  if (!is_scanned_ && slices_.size() < slices_ahead()) schedule();
}

void RangeRead::schedule() {
  if (std::exchange(is_scheduled_, true)) return;
  context_.tasks.later([self = shared_from_this()] { self->fill(); });
}

void RangeRead::deliver_slice(Slice& slice) {
  if (is_arranged()) {
    for (mvcc::RowPtr& row : slice.rows) arranger_->add(std::move(row));
  } else if (!slice.chunks.empty()) {
    if (!consumer_->on_encoded(std::move(slice.chunks))) is_paused_ = true;
  } else if (!slice.rows.empty()) {
    if (!consumer_->on_rows(slice.rows)) is_paused_ = true;
  }
}

// Delivers one slice. True if it was the last one, and the consumer has not cancelled.
bool RangeRead::deliver_arranged() {
  std::vector<mvcc::RowPtr> rows;
  mvcc::Effort effort{context_.slice_effort};
  while (!effort.is_spent()) {
    mvcc::RowPtr row = arranger_->take();
    if (!row) break;
    effort.spend(mvcc::Effort::kRow, row->footprint());
    rows.push_back(std::move(row));
  }
  const bool wants_more = consumer_->on_rows(rows);
  if (consumer_ == nullptr) return false;
  if (!effort.is_spent()) return true;
  is_paused_ = !wants_more;
  if (wants_more) schedule();
  return false;
}

void RangeRead::drop_arranged() {
  if (!is_arranged() || arranger_->drop_some()) return;
  context_.tasks.later([self = shared_from_this()] { self->drop_arranged(); });
}

void RangeRead::finish() {
  pin_ = {};
  if (is_arranged()) {
    if (!deliver_arranged()) return;
    has_more_ = arranger_->has_more();
    drop_arranged();
  }
  std::exchange(consumer_, nullptr)->on_done(scan_->count(), has_more_);
}

void RangeRead::fail(const Error& error) {
  pin_ = {};
  drop_arranged();
  if (consumer_ != nullptr) std::exchange(consumer_, nullptr)->on_failed(error);
}

}  // namespace quorate::replica
