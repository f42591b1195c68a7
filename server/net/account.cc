#include "server/net/account.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/ensure.h"

namespace quorate::net {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kStep{100};
// TCP reopens the window of a slow reader in steps of some 400 kB, so it seems to pause for longer.
constexpr milliseconds kReaderStallTime = 3 * Account::kStallTime;
// Beyond the ceiling, there is no time to wait for kStallTime.
constexpr milliseconds kPause{500};
constexpr milliseconds kLongPause{3000};
constexpr milliseconds kSlowLag{250};
// A client makes progress if it would move all that it owes in this many times kStallTime. So a
// trickle does not count, and neither does one live stream beside a thousand stalled ones.
constexpr std::size_t kPartsOfDebt = 64;
// A few of the largest requests fit, however small the limit is.
constexpr std::size_t kInputBytesMin = std::size_t{64} << 20;

// A client may finish its uploads only in turn, so one that we hold back is not stalled. But the
// gate holds back a client with many unfinished uploads until it has finished them.
bool is_held_back(const Holder& holder) {
  return holder.bytes(Use::excused) > 0 && holder.owed(Use::input) <= holder.account().limit() / 16;
}

bool waits_for_us(const Holder& holder) {
  return (is_held_back(holder) || holder.bytes(Use::relayed) > 0) &&
         holder.owed(Use::output) <= kSmallBytes;
}

milliseconds idle_time(const Holder& holder) {
  return waits_for_us(holder) ? milliseconds{} : holder.account().now() - holder.progress_time();
}

// A small client that has worked for a while may pause as long, so it outlasts a flood of new ones.
bool is_ordinary_at_work(const Holder& holder) {
  if (holder.bytes(Use::standing) > 4 * kSmallBytes || holder.bytes(Use::input) > 2 * kSmallBytes ||
      holder.total() > 2 * kOwnBytes) {
    return false;
  }
  const milliseconds worked = std::min(holder.progress_time() - holder.start_time(), kLongPause);
  const milliseconds pause = holder.bytes(Use::output) > kSmallBytes ? 2 * kStep : kPause + worked;
  return holder.account().now() - holder.progress_time() <= pause;
}

// Its memory will soon be free anyway.
bool is_downloading_quickly(const Holder& holder) {
  return holder.bytes(Use::output) > holder.total() / 2 && idle_time(holder) <= kPause &&
         (waits_for_us(holder) || holder.overdue_time() <= milliseconds{});
}

// Bytes weigh up to 1,024 times as much the longer their client is slow or idle. So a busy client
// with 500 streams outlasts a crowd of idle connections, but one with 50,000 streams does not.
// Those of a client that waits for the server weigh an eighth.
std::size_t weight_of(const Holder& holder) {
  if (is_ordinary_at_work(holder) || is_downloading_quickly(holder)) return 0;
  if (waits_for_us(holder)) return holder.weight();
  const milliseconds idle = idle_time(holder);
  const milliseconds late = idle > kPause ? idle : holder.overdue_time();
  const auto factor = std::clamp<milliseconds::rep>(late / kStep * 16, 1, 1024);
  return 8 * holder.weight() * static_cast<std::size_t>(factor);
}

std::chrono::microseconds time_to_move(std::size_t bytes) {
  return std::chrono::microseconds{bytes / 2};
}

}  // namespace

// ---- Counting

std::size_t Balance::owed(Use use) const {
  const std::size_t held = bytes(use);
  return held - std::min(held, bytes(use == Use::input ? Use::excused : Use::relayed));
}

void Balance::change(Use use, std::size_t from, std::size_t to) {
  const std::size_t before =
      bytes_[static_cast<std::size_t>(use)].fetch_add(to - from, std::memory_order_relaxed);
  ENSURE(before >= from);
  if (use == Use::relayed) change(Use::output, from, to);
}

void Charge::change(Holder& holder, std::size_t bytes) {
  if (holder_ == nullptr) holder_ = &holder;
  ENSURE(holder_ == &holder);
  // The time of a stall begins when the client begins to owe something.
  if (use_ != Use::standing && use_ != Use::socket) holder.waits();
  if (use_ == Use::output && bytes_ > kSmallBytes && bytes <= kSmallBytes) holder.finished();
  holder.change(use_, bytes_, bytes);
  holder.account().change(use_, std::exchange(bytes_, bytes), bytes);
}

Holder::Holder(std::shared_ptr<Account> account, std::string address, std::function<void()> close)
    : account_{std::move(account)},
      address_{std::move(address)},
      close_{std::move(close)},
      start_time_{account_->now()},
      progress_time_{start_time_},
      debt_time_{start_time_},
      pace_time_{start_time_} {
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
  if (this->bytes(Use::output) > kSmallBytes && keeps_memory()) account_->slowly_read_ += bytes;
  const std::chrono::microseconds now = account_->now();
  pace_time_.store(std::min(now, pace_time_.load() + time_to_move(bytes)),
                   std::memory_order_relaxed);
  moved_bytes_ += bytes;
  if (moved_bytes_ <= debt() / kPartsOfDebt) return;
  moved_bytes_ = 0;
  note_progress();
}

void Holder::waits() {
  if (debt() > kSmallBytes) return;
  note_progress();
  debt_time_.store(account_->now(), std::memory_order_relaxed);
  pace_time_.store(account_->now(), std::memory_order_relaxed);
}

milliseconds Holder::overdue_time() const {
  if (debt() <= kSmallBytes) return account_->now() - progress_time();
  return lag() - std::chrono::ceil<milliseconds>(time_to_move(debt()));
}

milliseconds Holder::lag() const {
  if (debt() <= kSmallBytes) return {};
  return std::chrono::floor<milliseconds>(account_->now() - pace_time_.load());
}

bool Holder::is_slow() const {
  return lag() >= kSlowLag;
}

// A response of 100 MB blocks others for long even at a good pace.
bool Holder::keeps_memory() const {
  return is_slow() ||
         (debt() > kSmallBytes && account_->now() - debt_time_.load() >= Account::kStallTime);
}

void Holder::note_request() {
  request_time_ = account_->now();
}

bool Holder::must_await_turn() const {
  return account_->is_input_full() && owed(Use::input) == 0;
}

void Holder::note_progress() {
  progress_time_.store(account_->now(), std::memory_order_relaxed);
}

std::size_t Account::slow_bytes(Use use) {
  if (now() >= next_count_) {
    next_count_ = now() + kStep / 2;
    slow_input_ = slow_output_ = slow_readers_ = 0;
    const std::scoped_lock lock{mutex_};
    for (const Holder& holder : holders_) {
      if (!holder.keeps_memory()) continue;
      slow_input_ += holder.owed(Use::input);
      slow_output_ += holder.owed(Use::output);
      if (holder.owed(Use::output) > kSmallBytes) ++slow_readers_;
    }
  }
  return std::min(use == Use::input ? slow_input_ : slow_output_, owed(use));
}

// ---- Closing

template <class Held, class MayClose>
void Account::close_largest(std::string_view reason, std::size_t bytes, Held held,
                            MayClose may_close) {
  const std::scoped_lock lock{mutex_};
  std::vector<std::pair<std::size_t, Holder*>> candidates;
  std::size_t freed = 0;
  for (Holder& holder : holders_) {
    if (!holder.close_) {
      freed += held(holder);
    } else if (may_close(holder)) {
      candidates.emplace_back(held(holder) * weight_of(holder), &holder);
    }
  }
  std::ranges::reverse(candidates);  // among equals, the newest pays
  std::ranges::stable_sort(candidates, std::greater{}, [](const auto& each) { return each.first; });
  std::size_t count = 0;
  while (count < candidates.size() && freed < bytes) freed += held(*candidates[count++].second);
  candidates.resize(count);
  for (const auto& [score, holder] : candidates) {
    // If a large connection has to go anyway, the small ones before it need not.
    if (const std::size_t own = held(*holder); own <= kSmallBytes && freed >= bytes + own) {
      freed -= own;
      continue;
    }
    closed_ = {closed_.connections + 1, closed_.bytes + holder->total(), holder->address_, reason};
    std::exchange(holder->close_, nullptr)();
  }
}

void Account::reclaim(Use use, std::size_t bytes) {
  milliseconds& next = next_search_.at(static_cast<std::size_t>(use));
  if (now() < next) return;
  next = now() + kStep;
  close_largest(
      "stalled", bytes, [use](const Holder& holder) { return holder.owed(use); },
      [this, use](const Holder& holder) {
        if (use == Use::input && is_held_back(holder)) return false;
        const milliseconds stall = use == Use::input ? kStallTime : kReaderStallTime;
        return holder.owed(use) > kSmallBytes && now() - holder.progress_time() >= stall;
      });
}

// One busy client that reads a hundred responses at once is slow on each connection, but not on all
// together. Once a crowd has shown itself, each further wave of it gets only kPause.
void Account::close_slow_readers(std::size_t bytes) {
  const std::size_t slow = slow_bytes(Use::output);
  const std::size_t output = owed(Use::output);
  if (slow <= output / 2 || now() < slow_end_ + kStep) return;
  const auto period = std::max(now() - slow_begin_, kReaderStallTime);
  const std::size_t enough_per_ms = std::min<std::size_t>(500 * slow_readers_, 4000);
  const bool has_moved = slowly_read_ > enough_per_ms * static_cast<std::size_t>(period.count());
  if (now() - std::exchange(slow_end_, now()) >= kStallTime || has_moved) {
    slow_begin_ = now() - kSlowLag;
    slowly_read_ = 0;
  }
  if (now() - slow_begin_ < kReaderStallTime) return;
  close_largest(
      "slow", std::min(bytes, slow - output / 4),
      [](const Holder& holder) { return holder.owed(Use::output); },
      [](const Holder& holder) {
        return holder.owed(Use::output) > kSmallBytes && holder.lag() >= kPause &&
               !holder.is_link_full_;
      });
}

void Account::end_turn(std::chrono::nanoseconds time, std::size_t ceiling) {
  const auto turn = std::chrono::duration_cast<milliseconds>(time);
  if (turn != last_turn_) now_ = now() + std::min(turn - std::exchange(last_turn_, turn), kStep);
  const std::size_t unfinished = owed(Use::input);
  if (unfinished > limit_ / 4) reclaim(Use::input, unfinished - limit_ / 8);
  const std::size_t all = total();
  const std::size_t eased = ceiling - ceiling / 4;
  if (all > eased) reclaim(Use::output, all - eased);
  // Flow control keeps the input far below these, unless clients ignore it, or send long messages
  // on streams. An unfinished body may briefly take twice its size when its buffer grows.
  const std::size_t input = bytes(Use::input);
  const std::size_t input_max = std::max(limit_ + limit_ / 2, kInputBytesMin);
  const std::size_t unfinished_max = std::max(limit_, ceiling / 4);
  const std::size_t excess = std::max(input - std::min(input, input_max),
                                      unfinished - std::min(unfinished, unfinished_max));
  milliseconds& next = next_search_[static_cast<std::size_t>(Use::standing)];
  if ((all <= ceiling && excess == 0) || now() < next) return;
  next = now() + milliseconds{1};
  const auto any = [](const Holder&) { return true; };
  if (excess > 0) {
    close_largest(
        "too much input", excess, [](const Holder& holder) { return holder.bytes(Use::input); },
        any);
  }
  if (all <= ceiling) return;
  close_largest("idle", all - ceiling + ceiling / 16, std::mem_fn(&Holder::total),
                [](const Holder& holder) {
                  return holder.total() > 2 * kSmallBytes && idle_time(holder) > kPause &&
                         !is_ordinary_at_work(holder);
                });
  // Rather than an OOM kill, healthy clients pay too.
  const std::size_t most = ceiling + limit_ / 4;
  if (all <= most) return;
  close_largest("out of memory", all - most + ceiling / 16, std::mem_fn(&Holder::total), any);
}

}  // namespace quorate::net
