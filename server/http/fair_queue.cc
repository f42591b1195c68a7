#include "server/http/fair_queue.h"

#include <algorithm>
#include <utility>

#include "common/ensure.h"

namespace quorate::http {
namespace {

constexpr std::size_t kTrialsMax = 8;

}  // namespace

void FairQueue::Place::leave_queue() {
  if (auto* places = std::exchange(places_, nullptr)) places->erase(places->iterator_to(*this));
}

void FairQueue::Place::demote() {
  ENSURE(places_ == nullptr);
  rank_ = 0;
}

void FairQueue::Place::undo_demotion() {
  ENSURE(places_ == nullptr);
  rank_ = first_rank_;
}

FairQueue::~FairQueue() {
  while (!places_.empty()) places_.begin()->leave_queue();
}

void FairQueue::add(Place& place, const net::Holder& holder, net::Use use, std::size_t bytes) {
  place.leave_queue();
  const bool keeps_rank = place.rank_ != 0;
  if (!keeps_rank) {
    const std::size_t penalty = place.first_rank_ == 0 ? 1 : 16;
    place.rank_ = served_bytes_ + (holder.bytes(use) + bytes) * holder.weight() * penalty;
    if (place.first_rank_ == 0) place.first_rank_ = place.rank_;
  }
  place.holder_ = &holder;
  place.bytes_ = bytes;
  place.places_ = &places_;
  places_.insert_before(keeps_rank ? places_.lower_bound(place) : places_.upper_bound(place),
                        place);
}

void FairQueue::serve(FunctionRef<Choice(Place&)> choose) {
  Places taken;
  for (auto next = places_.begin(); next != places_.end();) {
    Place& place = *next++;
    const Choice choice = choose(place);
    if (choice == Choice::stop) break;
    if (choice == Choice::skip) continue;
    served_bytes_ += place.bytes_ / places_.size();
    move_to(taken, place);
  }
  begin_turns(taken);
}

void FairQueue::serve_passing(net::Use use, FunctionRef<Choice(Place&)> choose) {
  if (places_.empty()) return;
  net::Account& account = places_.begin()->holder_->account();
  if (account.slow_bytes(use) <= account.limit() / 32) return;
  std::size_t free_trials = end_trials();
  std::vector<Place*> known;
  std::vector<Place*> unknown;
  for (Place& place : places_) {
    const net::Holder& holder = *place.holder_;
    if (holder.is_slow()) continue;
    if (holder.has_kept_pace()) {
      known.push_back(&place);
    } else if (free_trials > 0 && holder.request_time() > failed_request_time_) {
      unknown.push_back(&place);
    }
  }
  const auto request_time = [](const Place* place) { return place->holder_->request_time(); };
  std::ranges::stable_sort(unknown, std::greater{}, request_time);
  std::ranges::stable_sort(known, std::greater{}, request_time);
  Places taken;
  for (Place* place : unknown) {
    const Choice choice = free_trials == 0 ? Choice::stop : choose(*place);
    if (choice == Choice::stop) break;
    if (choice == Choice::skip) continue;
    const net::Holder& holder = *place->holder_;
    trials_.push_back({&holder, holder.request_time(), account.now()});
    --free_trials;
    move_to(taken, *place);
  }
  for (Place* place : known) {
    const Choice choice = choose(*place);
    if (choice == Choice::stop) break;
    if (choice == Choice::take) move_to(taken, *place);
  }
  begin_turns(taken);
}

// Each success lets two more begin, so a healthy burst soon passes at full speed.
std::size_t FairQueue::end_trials() {
  std::size_t successes = 0;
  std::erase_if(trials_, [&](const Trial& trial) {
    const net::Holder& holder = *trial.holder;
    if (holder.is_slow()) {
      failed_request_time_ = std::max(failed_request_time_, trial.request_time);
      return true;
    }
    if (holder.has_kept_pace()) ++successes;
    return holder.has_kept_pace() ||
           holder.account().now() - trial.begin >= net::Account::kStallTime;
  });
  return std::clamp<std::size_t>(2 * successes, trials_.empty() ? 1 : 0,
                                 kTrialsMax - trials_.size());
}

void FairQueue::move_to(Places& taken, Place& place) {
  place.leave_queue();
  place.places_ = &taken;
  taken.insert(place);
}

void FairQueue::begin_turns(Places& taken) {
  while (!taken.empty()) {
    Place& place = *taken.begin();
    place.leave_queue();
    place.on_turn();
  }
}

}  // namespace quorate::http
