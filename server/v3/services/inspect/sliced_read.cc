#include "server/v3/services/inspect/sliced_read.h"

#include <algorithm>
#include <utility>

#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/wait_for_capacity.h"

namespace quorate::v3 {

std::size_t entries_max(std::int64_t limit, std::size_t usual) {
  constexpr std::int64_t kMost = 10'000;
  return limit == 0 ? usual : static_cast<std::size_t>(std::min(limit, kMost));
}

bool not_negative(Call& call, std::string_view name, std::int64_t number) {
  if (number >= 0) return true;
  call.fail({Code::invalid_argument, "etcdserver: " + std::string{name} + " must not be negative"});
  return false;
}

void SlicedRead::start(Order order) {
  if (order == Order::serializable) return reserve();
  services_.replica.reads().confirm([self = shared_from_this()](Status status) {
    if (!status) return self->call_->fail(status.error());
    self->reserve();
  });
}

void SlicedRead::reserve() {
  if (!call_->is_open()) return;
  // It cannot begin anew, so it takes its turn now.
  reserve_capacity(services_.budget, call_, net::kSmallResponseBytes + 1,
                   [self = shared_from_this()](ResponseBudget::Share share) {
                     if (!self->call_->is_open()) return;
                     self->share_ = std::move(share);
                     self->call_->on_cancelled([self] { self->end(); });
                     self->begin();
                   });
}

Result<inspect::KeySpans> SlicedRead::readable_keys(const std::string& prefix) const {
  const auto who = caller_of(services_, *call_);
  if (!who) return who.error();
  const auto readable = services_.replica.access().authorizer().readable(*who);
  if (!readable) return readable.error();
  inspect::KeySpans keys{prefix};
  if (*readable == nullptr) {
    keys.add({}, std::nullopt);
    return keys;
  }
  for (const auto& span : (*readable)->spans()) {
    keys.add(span.begin, span.is_open ? std::nullopt : std::optional<std::string_view>{span.end});
  }
  return keys;
}

void SlicedRead::pin() {
  pin_ = services_.replica.reads().pins().take();
  header_ = services_.header();
}

bool SlicedRead::goes_on() {
  call_->holder().works();
  if (!has_ended_ && !call_->is_open()) end();
  if (!has_ended_ && pin_.is_void()) fail(replica::state_replaced());
  return !has_ended_;
}

void SlicedRead::later(Callback<void()> step) {
  services_.replica.later([self = shared_from_this(), step = std::move(step)]() mutable {
    if (self->goes_on()) step();
  });
}

void SlicedRead::fetch(std::vector<RowNumber> rows,
                       Callback<void(std::span<const mvcc::RowPtr>)> step) {
  replica::Replica& replica = services_.replica;
  replica::ReadGate& gate = replica.reads().context().gate;
  auto arrived = [self = shared_from_this(), &replica, &gate,
                  step = std::move(step)](Result<std::vector<mvcc::RowPtr>> read) mutable {
    // Admit the next read in another turn, because rows from memory arrive at once.
    replica.later([&gate] { gate.leave(); });
    if (!self->goes_on()) return;
    if (!read) return self->fail(read.error());
    self->learn_row_size(*read);
    step(*read);
  };
  gate.enter([this, &gate, rows = std::move(rows), arrived = std::move(arrived)]() mutable {
    if (!goes_on()) return gate.leave();
    services_.replica.reads().fetch_rows(rows, std::move(arrived));
  });
}

void SlicedRead::learn_row_size(std::span<const mvcc::RowPtr> rows) {
  constexpr std::size_t kBytesPerFetch = std::size_t{1} << 20;
  constexpr std::size_t kRowsMax = 250;
  std::size_t largest = 1;
  for (const auto& row : rows) largest = std::max(largest, row->footprint());
  rows_per_fetch_ = std::clamp<std::size_t>(kBytesPerFetch / largest, 1, kRowsMax);
}

void SlicedRead::respond(Reply reply) {
  call_->send(std::move(reply));
  end();
}

void SlicedRead::fail(const Error& error) {
  call_->fail(error);
  end();
}

void SlicedRead::end() {
  if (std::exchange(has_ended_, true)) return;
  share_ = {};
  pin_ = {};
  on_end();
}

}  // namespace quorate::v3
