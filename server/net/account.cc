#include "server/net/account.h"

#include <algorithm>
#include <ostream>
#include <utility>
#include <vector>

#include "common/ensure.h"

namespace quorate::net {
namespace {

// Many small buffers add up too, but a small request gets the time for its response.
bool is_idle_holder(const Holder& holder) {
  if (holder.total() > kSmallResponseBytes) return holder.idle_time() > kMoment;
  return holder.bytes(Use::input) + holder.bytes(Use::output) > 0 &&
         holder.idle_time() > kStallTime;
}

// A watcher resumes at its revision, but a list, a snapshot or an upload starts over. Unless such a
// transfer has stalled, its client may only be pausing.
bool is_cheap_to_close(const Holder& holder) {
  const bool uploads = holder.bytes(Use::uploading) > holder.bytes(Use::stalled_input);
  const bool downloads =
      !holder.is_only_watching() && holder.bytes(Use::output) > holder.bytes(Use::stalled_output);
  return is_idle_holder(holder) && !uploads && !downloads;
}

// Near the memory limit, connections are closed in this order.
enum class Tier : std::uint8_t {
  cheap_anonymous,
  cheap_authenticated,
  paused_anonymous,  // idle, but its transfer would start over
  paused_authenticated,
  working,
};

Tier tier_of(const Holder& holder) {
  if (!is_idle_holder(holder)) return Tier::working;
  if (is_cheap_to_close(holder)) {
    return holder.is_authenticated() ? Tier::cheap_authenticated : Tier::cheap_anonymous;
  }
  return holder.is_authenticated() ? Tier::paused_authenticated : Tier::paused_anonymous;
}

// Of two connections in the same tier, the heavier one is closed first.
std::size_t weight_of(const Holder& holder) {
  const std::size_t total = holder.total();
  if (is_idle_holder(holder)) return total * static_cast<std::size_t>(holder.idle_time().count());
  const std::size_t moving = holder.bytes(Use::output) + holder.bytes(Use::socket) +
                             std::min(holder.bytes(Use::input), holder.bytes(Use::uploading));
  return total - std::min(total, moving) + moving / kMovingDiscount;
}

struct Rank {
  Tier tier;
  std::size_t weight;

  [[nodiscard]] bool pays_before(const Rank& other) const {
    return tier != other.tier ? tier < other.tier : weight > other.weight;
  }
};

Rank rank_near_limit(const Holder& holder) {
  return {tier_of(holder), weight_of(holder)};
}

Rank rank_of_stalled(const Holder& holder, std::size_t bytes) {
  return {holder.is_authenticated() ? Tier::cheap_authenticated : Tier::cheap_anonymous,
          holder.is_only_watching() ? bytes : bytes / kRestartCost};
}

}  // namespace

// ---- Counting

void Balance::change(Use use, std::size_t from, std::size_t to) {
  const std::size_t before =
      bytes_[static_cast<std::size_t>(use)].fetch_add(to - from, std::memory_order_relaxed);
  ENSURE(before >= from);
}

void Charge::change(Holder& holder, std::size_t bytes) {
  if (holder_ == nullptr) holder_ = &holder;
  ENSURE(holder_ == &holder);
  holder.change(use_, bytes_, bytes);
  holder.account().change(use_, std::exchange(bytes_, bytes), bytes);
}

Holder::Holder(std::shared_ptr<Account> account, std::string address, Shedder shed)
    : account_{std::move(account)},
      address_{std::move(address)},
      shed_{std::move(shed)},
      start_time_{account_->now()},
      work_time_{start_time_} {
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
  shed_ = nullptr;
}

void Holder::set_authenticated(std::string_view user) {
  if (user_.empty()) user_ = user;
  set_authenticated();
}

void Holder::works() {
  work_time_.store(account_->now(), std::memory_order_relaxed);
}

void Holder::received(std::size_t bytes) {
  works();
  received_.store(upload_mark() + bytes, std::memory_order_relaxed);
}

std::chrono::milliseconds Holder::idle_time() const {
  if (bytes(Use::committing) > 0) return {};  // it waits for the cluster
  return account_->now() - work_time_.load();
}

void Holder::sent(std::size_t bytes) {
  if (bytes > 0) works();
  if (const std::size_t ahead = small_ahead_; ahead > 0) small_ahead_ -= std::min(ahead, bytes);
}

bool Holder::must_await_turn() const {
  return account_->is_input_full() && bytes(Use::uploading) == 0;
}

// ---- Measured memory

Account::Account(std::size_t limit, std::size_t memory)
    : limit_{std::min({limit, memory, kNoLimit})},
      memory_{std::min(memory, kNoLimit)},
      margin_{memory_margin(memory_)} {}

void Account::measured(std::size_t bytes) {
  uncounted_bytes_ = static_cast<std::ptrdiff_t>(bytes - total());
}

std::size_t Account::process_bytes() const {
  return static_cast<std::size_t>(
      std::max<std::ptrdiff_t>(0, static_cast<std::ptrdiff_t>(total()) + uncounted_bytes_));
}

// How far the process reaches into its margin, as far as clients can make up for that.
std::size_t Account::excess_of(std::size_t used) const {
  const std::size_t held = total();
  if (used <= memory_ - margin_ || held <= clients_keep(memory_)) return 0;
  return std::min(used - (memory_ - margin_), held - clients_keep(memory_));
}

// A response exists twice while it is built: as rows, and as a message or JSON.
bool Account::is_short() const {
  const std::size_t coming = 2 * bytes(Use::building);
  return total() + coming > clients_matter_from(memory_) &&
         process_bytes() + coming > memory_ - 3 * margin_;
}

bool Account::accepts_clients() const {
  return bytes(Use::connection) <= memory_ / 2 || process_bytes() <= memory_ - 2 * margin_;
}

// ---- Shedding

template <class Held, class RankOf>
void Account::shed(Shed what, std::size_t bytes, Held held, RankOf rank_of) {
  const std::scoped_lock lock{mutex_};
  std::vector<std::pair<Rank, Holder*>> ranked;
  std::size_t freed = 0;
  for (Holder& holder : holders_) {
    if (!holder.shed_) {
      freed += held(holder);
    } else if (held(holder) > 0) {
      ranked.emplace_back(rank_of(holder), &holder);
    }
  }
  if (freed >= bytes) return;
  std::ranges::stable_sort(ranked, &Rank::pays_before, [](const auto& each) { return each.first; });
  for (auto next = ranked.begin(); next != ranked.end() && freed < bytes; ++next) {
    Holder& holder = *next->second;
    const std::size_t own = held(holder);
    freed += own;
    closed_ = {closed_.connections + 1, closed_.bytes + own, holder.address_,
               what == Shed::connection ? "out of memory" : "stalled"};
    holder.shed_(what);
    if (what == Shed::connection) holder.shed_ = nullptr;
  }
}

void Account::end_stalled(Use stalled, std::size_t bytes) {
  const auto held = [stalled](const Holder& holder) { return holder.bytes(stalled); };
  shed(stalled == Use::stalled_input ? Shed::stalled_uploads : Shed::stalled_responses, bytes, held,
       [&](const Holder& each) { return rank_of_stalled(each, held(each)); });
}

void Account::end_turn(std::chrono::nanoseconds time) {
  const auto turn = std::chrono::duration_cast<std::chrono::milliseconds>(time);
  const bool is_new_tick = turn != last_turn_;
  if (is_new_tick) now_ = now() + std::min(turn - std::exchange(last_turn_, turn), kMoment / 2);
  const auto is_due = [&](std::size_t excess) {
    return excess > (is_new_tick ? 0 : emergency_excess(margin_));
  };
  std::size_t excess = excess_of(process_bytes());
  if (is_due(excess) && meter_) {
    const std::size_t used = meter_();
    measured(used);
    excess = excess_of(used);
  }
  if (!is_due(excess)) return;
  if (excess > emergency_excess(margin_)) {
    shed(Shed::connection, excess - excess_after_emergency(margin_), std::mem_fn(&Holder::total),
         rank_near_limit);
  } else {
    const auto cheap = [](const Holder& it) { return is_cheap_to_close(it) ? it.total() : 0; };
    shed(Shed::connection, excess + headroom_after_closing(margin_), cheap, rank_near_limit);
  }
}

void Account::visit_connections(
    const std::function<void(std::string_view user, std::string_view address)>& visit) const {
  const std::scoped_lock lock{mutex_};
  for (const Holder& holder : holders_) {
    if (holder.shed_) visit(holder.user_, holder.address_);
  }
}

void Account::dump(std::ostream& out) const {
  constexpr std::array<std::string_view, kUses> kNames{
      "connection", "standing",   "input",    "output",        "socket",
      "uploading",  "committing", "building", "stalled_input", "stalled_output"};
  out << "client_memory limit=" << limit_ << " short=" << is_short();
  for (std::size_t use = 0; use < kUses; ++use) {
    out << ' ' << kNames.at(use) << '=' << bytes(static_cast<Use>(use));
  }
  out << " shed=" << closed_.connections;
  const std::scoped_lock lock{mutex_};
  const auto largest = std::ranges::max_element(holders_, {}, &Holder::total);
  if (largest != holders_.end() && largest->total() > 0) {
    out << " largest=" << largest->address_ << " largest_bytes=" << largest->total();
  }
  out << '\n';
}

}  // namespace quorate::net
