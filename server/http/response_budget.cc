#include "server/http/response_budget.h"

#include <algorithm>

#include "common/ensure.h"

namespace quorate::http {
namespace {

using net::Use;

std::size_t headroom(const net::Account& account, std::size_t ceiling) {
  return ceiling - std::min(account.total(), ceiling);
}

// Building responses takes the event loop's time: one value of a megabyte for ten thousand watchers
// takes seconds. Only this many bytes are granted per tick, so that heartbeats get their turn.
// Near the ceiling they are fewer, so that the account can see who reads before memory runs out.
bool has_begun_enough(std::size_t begun_bytes, const net::Account& account, std::size_t ceiling) {
  const std::size_t bytes = headroom(account, ceiling) / 8;
  return begun_bytes >= std::clamp(bytes, net::kOwnBytes, std::size_t{16} << 20);
}

// Most clients have given up by then.
constexpr std::chrono::seconds kStarvedAfter{5};

bool keeps_up(const net::Holder& holder) {
  return holder.bytes(Use::output) <= net::kOwnBytes;
}

bool is_paused(const net::Holder& holder) {
  return holder.bytes(Use::output) > net::kSmallBytes &&
         holder.account().now() - holder.progress_time() >= net::Account::kStallTime;
}

bool always_has_space(const net::Holder& holder, std::size_t bytes) {
  return bytes <= ResponseBudget::kSmallBytes && keeps_up(holder);
}

}  // namespace

// ---- Share

ResponseBudget::Share::Share(ResponseBudget& budget, net::Holder* holder, std::size_t bytes)
    : budget_{&budget}, holder_{holder}, bytes_{bytes}, has_turn_{bytes > kSmallBytes} {
  budget.shared_ += bytes;
}

ResponseBudget::Share::~Share() {
  if (budget_ == nullptr) return;
  ENSURE(budget_->shared_ >= bytes_);
  budget_->shared_ -= bytes_;
}

bool ResponseBudget::Share::grow_to(std::size_t bytes) {
  ENSURE(holder_ != nullptr);
  holder_->waits();
  if (bytes <= bytes_) return true;
  const std::size_t slow = is_passing_ ? budget_->account_->slow_bytes(Use::output) : 0;
  const bool may_grow = has_turn_ ? budget_->has_space(*holder_, bytes, bytes_, slow)
                                  : budget_->may_begin(*holder_, bytes, bytes_);
  if (may_grow) budget_->shared_ += bytes - std::exchange(bytes_, bytes);
  if (may_grow && bytes > kSmallBytes) budget_->last_grant_ = budget_->timers_.now();
  return may_grow;
}

bool ResponseBudget::Share::overdraw_to(std::size_t bytes) {
  if (grow_to(bytes)) return true;
  ResponseBudget& budget = *budget_;
  const std::size_t others = budget.held_bytes() - bytes_;
  const bool is_alone = bytes_ > budget.bytes_max() || others <= budget.bytes_max() / 8;
  if (!is_alone || !budget.has_free_memory_ || !budget.has_free_memory_()) return false;
  budget.shared_ += bytes - std::exchange(bytes_, bytes);
  budget.overdraft_ = bytes - std::min(bytes, budget.awaited_bytes_max());
  return true;
}

void ResponseBudget::Place::on_turn() {
  timeout_.disarm();
  std::exchange(begin_, nullptr)(std::move(share_));
}

// ---- ResponseBudget

std::size_t ResponseBudget::held_bytes() const {
  return shared_ + account_->bytes(Use::output);
}

std::size_t ResponseBudget::free_bytes() const {
  return std::min(bytes_max() - std::min(held_bytes(), bytes_max()), headroom(*account_, ceiling_));
}

// `held`: the part of `bytes` that the response has already. `slow`: the output that it may ignore.
bool ResponseBudget::has_space(const net::Holder& holder, std::size_t bytes, std::size_t held,
                               std::size_t slow) const {
  if (always_has_space(holder, bytes)) return true;
  // One connection leaves the other half to the rest.
  if (bytes > kSmallBytes && holder.bytes(Use::output) > bytes_max() / 2) return false;
  // The shorter a response, the more it may use of an extra eighth. So a crowd that fills the
  // budget leaves space for responses that are shorter than its own.
  const std::size_t extra = is_short(bytes) ? bytes_max() / 8 - 2 * bytes + overdraft_ : 0;
  const std::size_t others = held_bytes() - held;
  const std::size_t quick = others - std::min({slow, others, bytes_max()});
  if (quick + bytes > bytes_max() + extra) return false;
  // Near the ceiling, responses wait rather than get their own clients closed. They keep an eighth,
  // because held uploads may stay for long. A crowd of idle connections has to make way for them.
  const std::size_t standing = std::min(account_->bytes(Use::standing), bytes_max() / 2);
  const std::size_t total =
      standing + account_->bytes(Use::socket) + account_->bytes(Use::input) + others + bytes;
  if (others <= bytes_max() / 8 + extra || total <= ceiling_ - ceiling_ / 4 + extra) return true;
  // While it becomes JSON, a response takes nearly three times its size.
  return slow > 0 &&
         (total + 2 * bytes <= ceiling_ || (is_short(bytes) && quick <= bytes_max() / 8));
}

bool ResponseBudget::may_begin(const net::Holder& holder, std::size_t bytes,
                               std::size_t held) const {
  const bool has_turn = !blocked_bytes_ || (is_short(bytes) && 2 * bytes <= *blocked_bytes_);
  return always_has_space(holder, bytes) || (has_turn && has_space(holder, bytes, held));
}

ResponseBudget::Share ResponseBudget::share_out(net::Holder& holder, std::size_t bytes) {
  if (overdraft_ > 0 && held_bytes() <= awaited_bytes_max()) overdraft_ = 0;
  begun_bytes_ += bytes;
  if (bytes > kSmallBytes) last_grant_ = timers_.now();
  if (bytes > 0) look_again();
  return {*this, &holder, bytes};
}

std::optional<ResponseBudget::Share> ResponseBudget::take(net::Holder& holder, std::size_t bytes) {
  bytes = std::min(bytes, awaited_bytes_max());
  if (!may_begin(holder, bytes) ||
      (bytes > 0 && has_begun_enough(begun_bytes_, *account_, ceiling_)))
    return {};
  return share_out(holder, bytes);
}

std::unique_ptr<ResponseBudget::Place> ResponseBudget::wait(net::Holder& holder, std::size_t bytes,
                                                            Begin begin, Callback<void()> give_up) {
  auto place = std::make_unique<Place>();
  place->holder_ = &holder;
  place->wanted_bytes_ = std::min(bytes, awaited_bytes_max());
  place->since_ = timers_.now();
  place->begin_ = std::move(begin);
  queue_.add(*place, holder, Use::output, place->wanted_bytes_);
  timers_.arm(place->timeout_, timeout_,
              [place = place.get(), give_up = std::move(give_up)]() mutable {
                place->leave_queue();
                give_up();
              });
  look_again();
  return place;
}

// Memory becomes free when a socket sends, which may happen on any thread. So poll on every tick.
void ResponseBudget::look_again() {
  if (next_look_.is_armed()) return;
  timers_.arm(next_look_, net::TimerWheel::kTick, [this] {
    serve();
    serve_passing();
    if (!queue_.is_empty()) look_again();
  });
}

void ResponseBudget::grant(Place& place) {
  const std::size_t bytes = place.wanted_bytes_;
  place.share_ = share_out(*place.holder_, bytes);
  begun_bytes_ += kSmallBytes - std::min(bytes, kSmallBytes);  // its length may be unknown
}

// The response to a client that is behind holds up nobody, and nobody is closed for it.
void ResponseBudget::serve() {
  using Choice = FairQueue::Choice;
  const auto now = timers_.now();
  begun_bytes_ = 0;
  blocked_bytes_.reset();
  is_starved_ = false;
  std::size_t wanted_bytes = 0;
  bool has_waited = false;  // for longer than it takes to pass
  queue_.serve([&](FairQueue::Place& each) {
    auto& place = static_cast<Place&>(each);
    const std::size_t bytes = place.wanted_bytes_;
    place.holder_->waits();  // so none of them may be left out
    if (has_begun_enough(begun_bytes_, *account_, ceiling_)) return Choice::skip;
    if (may_begin(*place.holder_, bytes)) {
      grant(place);
      return Choice::take;
    }
    if (!keeps_up(*place.holder_) || is_paused(*place.holder_)) return Choice::skip;
    blocked_bytes_ = std::min(bytes, blocked_bytes_.value_or(bytes));
    is_starved_ |= is_short(bytes) && now - std::max(place.since_, last_grant_) >= kStarvedAfter;
    wanted_bytes += bytes;
    has_waited |= now - place.since_ >= net::Account::kStallTime / 4;
    return Choice::skip;
  });
  if (wanted_bytes > 0) account_->reclaim(Use::output, wanted_bytes);
  if (has_waited) account_->close_slow_readers(wanted_bytes);
}

// A stream of responses that pass must not keep a longer one waiting for ever.
void ResponseBudget::serve_passing() {
  using Choice = FairQueue::Choice;
  const bool was_overdue = std::exchange(is_passing_overdue_, false);
  const std::size_t begun_before = std::exchange(begun_bytes_, 0);
  queue_.serve_passing(Use::output, [&](FairQueue::Place& each) {
    auto& place = static_cast<Place&>(each);
    if (has_begun_enough(begun_bytes_, *account_, ceiling_)) return Choice::stop;
    const std::size_t slow = account_->slow_bytes(Use::output);
    const bool is_overdue = timers_.now() - place.since_ >= net::Account::kStallTime;
    if (was_overdue && !is_overdue && !is_short(place.wanted_bytes_)) return Choice::skip;
    if (!has_space(*place.holder_, place.wanted_bytes_, 0, slow)) {
      is_passing_overdue_ |= is_overdue && keeps_up(*place.holder_);
      return Choice::skip;
    }
    grant(place);
    place.share_.is_passing_ = place.share_.has_turn_ = true;
    return Choice::take;
  });
  begun_bytes_ += begun_before;
}

}  // namespace quorate::http
