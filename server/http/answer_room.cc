#include "server/http/answer_room.h"

#include <algorithm>

#include "common/ensure.h"

namespace quorate::http {
namespace {

// Making answers takes the event loop's time: one value of a megabyte for ten thousand watchers
// takes seconds. Between two looks only so many begin, so that heartbeats get their turn.
constexpr int kBegunAtOnce = 100;
constexpr std::size_t kBegunBytesMax = std::size_t{16} << 20;

}  // namespace

// ---- Share

AnswerRoom::Share::Share(AnswerRoom& room, Queue queue, std::size_t bytes)
    : room_{&room}, queue_{queue}, bytes_{bytes} {
  room.shared_ += bytes;
}

AnswerRoom::Share::~Share() {
  if (room_ != nullptr) room_->shared_ -= bytes_;
}

bool AnswerRoom::Share::grow_to(std::size_t bytes) {
  ENSURE(room_ != nullptr);
  if (bytes <= bytes_) return true;
  const std::size_t more = bytes - bytes_;
  if (more > room_->free_bytes(queue_)) return false;
  room_->shared_ += more;
  bytes_ = bytes;
  return true;
}

// ---- The room

std::size_t AnswerRoom::free_bytes(Queue queue) const {
  const std::size_t most = bytes_max_ + (queue == Queue::one_row ? bytes_max_ / 8 : 0);
  const std::size_t held = shared_ + (load_ == nullptr ? 0 : load_->unsent_bytes.load());
  return most - std::min(held, most);
}

std::optional<AnswerRoom::Share> AnswerRoom::share_out(Queue queue, std::size_t wanted) {
  const std::size_t bytes = std::min(wanted, awaited_bytes_max());
  if (free_bytes(queue) < std::max(bytes, std::size_t{1})) return {};
  if (bytes > 0) {
    if (begun_bytes_ >= kBegunBytesMax) return {};
    begun_bytes_ += bytes;
    look_again();
  }
  return Share{*this, queue, bytes};
}

std::optional<AnswerRoom::Share> AnswerRoom::take(Queue queue, std::size_t bytes) {
  if (!list(queue).empty()) return {};
  return share_out(queue, bytes);
}

std::unique_ptr<AnswerRoom::Place> AnswerRoom::wait(Queue queue, std::size_t bytes, Begin begin,
                                                    Callback<void()> give_up) {
  auto place = std::make_unique<Place>();
  place->bytes_ = bytes;
  place->begin_ = std::move(begin);
  list(queue).push_back(*place);
  timers_.arm(place->patience_, patience_,
              [place = place.get(), give_up = std::move(give_up)]() mutable {
                place->unlink();
                give_up();
              });
  look_again();
  return place;
}

// Room appears when a socket takes something, on whichever thread that is: so this looks for it.
void AnswerRoom::look_again() {
  if (next_look_.is_armed()) return;
  timers_.arm(next_look_, net::TimerWheel::kTick, [this] {
    begun_bytes_ = 0;
    for (const Queue queue : {Queue::one_row, Queue::many_rows}) serve(queue);
    const bool is_idle = std::all_of(waiting_.begin(), waiting_.end(),
                                     [](const List& each) { return each.empty(); });
    if (!is_idle) look_again();
  });
}

void AnswerRoom::serve(Queue queue) {
  List& all = list(queue);
  for (int i = 0; i < kBegunAtOnce && !all.empty(); ++i) {
    Place& next = all.front();
    auto share = share_out(queue, next.bytes_);
    if (!share) return;
    all.pop_front();
    next.patience_.disarm();
    std::exchange(next.begin_, nullptr)(*std::move(share));
  }
}

}  // namespace quorate::http
