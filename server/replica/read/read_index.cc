#include "server/replica/read/read_index.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/byte_order.h"

namespace quorate::replica {
namespace {

// Eight bytes, big-endian: what etcd's members put into a read index message.
SharedBytes context_of(RequestId id) {
  std::array<char, 8> bytes;
  put_big_endian<std::uint64_t>(id.value(), bytes.data());
  return SharedBytes{std::string_view{bytes.data(), bytes.size()}};
}

void fail(std::vector<ReadWaiter> readers, const Error& error) {
  for (auto& reader : readers) reader(error);
}

}  // namespace

void ReadIndexQueue::begin_round() {
  if (round_ || waiting_.empty()) return;
  round_ = Round{};
  round_->readers.swap(waiting_);
  round_->deadline_tick = now_ + timeout_ticks_;
}

std::optional<SharedBytes> ReadIndexQueue::next_question(RequestId fresh) {
  begin_round();
  if (!round_ || !round_->must_ask) return {};
  round_->must_ask = false;
  return round_->contexts.emplace_back(context_of(fresh));
}

void ReadIndexQueue::confirmed(const SharedBytes& context, Index index) {
  if (!round_ || std::ranges::count(round_->contexts, context) == 0) return;
  confirmed_.push_back({index, std::move(round_->readers), round_->deadline_tick});
  round_.reset();
}

void ReadIndexQueue::applied(Index index) {
  while (!confirmed_.empty() && confirmed_.front().index <= index) {
    auto readers = std::move(confirmed_.front().readers);
    confirmed_.pop_front();
    for (auto& reader : readers) reader(Status{});
  }
}

void ReadIndexQueue::tick(const Error& timeout) {
  begin_round();  // readers must time out even while there is no leader to ask
  ++now_;
  // This member may be unable to apply for a long time.
  while (!confirmed_.empty() && confirmed_.front().deadline_tick <= now_) {
    auto readers = std::move(confirmed_.front().readers);
    confirmed_.pop_front();
    fail(std::move(readers), timeout);
  }
  if (!round_) return;
  if (round_->deadline_tick <= now_) {
    auto readers = std::move(round_->readers);
    round_.reset();
    ++timeouts_;
    fail(std::move(readers), timeout);
  } else if (++round_->age_ticks % retry_ticks_ == 0) {
    round_->must_ask = true;
    ++retries_;
  }
}

void ReadIndexQueue::leader_changed() {
  if (round_) round_->must_ask = true;
}

void ReadIndexQueue::stop(const Error& error) {
  auto confirmed = std::exchange(confirmed_, {});
  auto round = std::exchange(round_, {});
  auto waiting = std::exchange(waiting_, {});
  for (auto& each : confirmed) fail(std::move(each.readers), error);
  if (round) fail(std::move(round->readers), error);
  fail(std::move(waiting), error);
}

}  // namespace quorate::replica
