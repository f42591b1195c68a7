#include "server/net/account.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/ensure.h"

namespace quorate::net {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kStep{100};
// A client makes progress if it would move all that it owes in this many times kStallTime. So a
// trickle does not count, and neither does one live stream beside a thousand stalled ones.
constexpr std::size_t kPartsOfDebt = 64;
// A few of the largest requests fit, however small the limit is.
constexpr std::size_t kInputBytesMin = std::size_t{64} << 20;

}  // namespace

// ---- Counting

std::size_t Balance::owed(Use use) const {
  const std::size_t held = bytes(use);
  return use == Use::input ? held - std::min(held, bytes(Use::excused)) : held;
}

void Balance::change(Use use, std::size_t from, std::size_t to) {
  const std::size_t before =
      bytes_[static_cast<std::size_t>(use)].fetch_add(to - from, std::memory_order_relaxed);
  ENSURE(before >= from);
}

void Charge::change(Holder& holder, std::size_t bytes) {
  if (holder_ == nullptr) holder_ = &holder;
  ENSURE(holder_ == &holder);
  // The time of a stall begins when the client begins to owe something.
  if (use_ != Use::standing && holder.debt() <= kSmallBytes) holder.note_progress();
  holder.change(use_, bytes_, bytes);
  holder.account().change(use_, std::exchange(bytes_, bytes), bytes);
}

Holder::Holder(std::shared_ptr<Account> account, std::string address, std::function<void()> close)
    : account_{std::move(account)},
      address_{std::move(address)},
      close_{std::move(close)},
      progress_time_{account_->now()} {
  const std::scoped_lock lock{account_->mutex_};
  account_->holders_.push_back(*this);
}

Holder::~Holder() {
  ENSURE(total() == 0);
  const std::scoped_lock lock{account_->mutex_};
  account_->holders_.erase(account_->holders_.iterator_to(*this));
}

void Holder::closed() {
  const std::scoped_lock lock{account_->mutex_};
  close_ = nullptr;
}

void Holder::moved(std::size_t bytes) {
  moved_bytes_ += bytes;
  if (moved_bytes_ <= debt() / kPartsOfDebt) return;
  moved_bytes_ = 0;
  note_progress();
}

void Holder::note_progress() {
  progress_time_.store(account_->now(), std::memory_order_relaxed);
}

// ---- Closing

// Bytes weigh up to 64 times as much the longer their client is stalled or idle. So a busy client
// with 500 streams outlasts a crowd of idle connections, but one with 50,000 streams does not.
template <class Held, class MayClose>
void Account::close_largest(std::size_t bytes, Held held, MayClose may_close) {
  const std::scoped_lock lock{mutex_};
  std::vector<std::pair<std::size_t, Holder*>> candidates;
  std::size_t freed = 0;
  for (Holder& holder : holders_) {
    if (!holder.close_) {
      freed += held(holder);
    } else if (may_close(holder)) {
      const milliseconds idle = now() - holder.progress_time();
      const auto factor = idle < kStallTime ? 1 : std::min<milliseconds::rep>(idle / kStep, 64);
      const std::size_t weight = holder.weight() * static_cast<std::size_t>(factor);
      candidates.emplace_back(held(holder) * weight, &holder);
    }
  }
  std::ranges::stable_sort(candidates, std::greater{}, [](const auto& each) { return each.first; });
  for (const auto& [score, holder] : candidates) {
    if (freed >= bytes) return;
    freed += held(*holder);
    closed_ = {closed_.connections + 1, closed_.bytes + holder->total(), holder->address_};
    std::exchange(holder->close_, nullptr)();
  }
}

void Account::reclaim(Use use, std::size_t bytes) {
  milliseconds& next = next_search_.at(static_cast<std::size_t>(use));
  if (now() < next) return;
  next = now() + kStep;
  close_largest(
      bytes, [use](const Holder& holder) { return holder.owed(use); },
      [this, use](const Holder& holder) {
        // A client may finish its uploads only in turn, so one that we hold back is not stalled.
        if (use == Use::input && holder.bytes(Use::excused) > 0) return false;
        return holder.owed(use) > kSmallBytes && now() - holder.progress_time() >= kStallTime;
      });
}

void Account::end_turn(std::chrono::nanoseconds time, std::size_t ceiling) {
  const auto turn = std::chrono::duration_cast<milliseconds>(time);
  if (turn != last_turn_) now_ = now() + std::min(turn - std::exchange(last_turn_, turn), kStep);
  if (const std::size_t unfinished = owed(Use::input); unfinished > limit_ / 4) {
    reclaim(Use::input, unfinished - limit_ / 8);
  }
  // Flow control keeps the input far below this, unless clients ignore it.
  const std::size_t input = bytes(Use::input);
  const std::size_t input_max = std::max(limit_ + limit_ / 2, kInputBytesMin);
  const std::size_t all = total();
  milliseconds& next = next_search_[static_cast<std::size_t>(Use::standing)];
  if ((all <= ceiling && input <= input_max) || now() < next) return;
  next = now() + milliseconds{1};
  const auto any = [](const Holder&) { return true; };
  if (all > ceiling) {
    close_largest(all - ceiling + ceiling / 16, std::mem_fn(&Holder::total), any);
  } else {
    const auto input_of = [](const Holder& holder) { return holder.bytes(Use::input); };
    close_largest(input - input_max, input_of, any);
  }
}

}  // namespace quorate::net
