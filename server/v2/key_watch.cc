#include "server/v2/key_watch.h"

#include <utility>

#include "server/auth/grace_period.h"
#include "server/v2/respond.h"
#include "server/v2store/event_json.h"

namespace quorate::v2 {
namespace {

// Ending the response may release the watch. So every function that can end it holds a reference.
using KeyWatchPtr = boost::intrusive_ptr<KeyWatch>;

}  // namespace

void KeyWatch::start(const v2store::WatchRequest& request) {
  const KeyWatchPtr self{this};
  auto watch = context_.v2_store().watch(request, *this);
  if (!watch) return respond(context_, *exchange_, watch.error());
  is_stream_ = request.is_stream;
  exchange_->mark_as_watch();
  watch_ = *std::move(watch);
  context_.waits.add(*this);
  // Send the headers now: they tell the client that it will miss no event from here on.
  exchange_->begin(200, Head{context_}.add_index(watch_->begun_at()).add_raft(context_));
  watch_->resume();
}

void KeyWatch::on_writable() {
  rest_.disarm();
  pause_.end();
  resume();
}

void KeyWatch::resume() {
  if (watch_ != nullptr && place_ == nullptr && withheld_ == nullptr) watch_->resume();
}

// False if the watch has ended. A client that then watches again gets the refusal.
bool KeyWatch::check_again() {
  if (watch_ == nullptr) return false;
  const Permission permission = permission_();
  if (permission == Permission::ended) {
    cut_off();
    return false;
  }
  if (permission == Permission::granted) {
    grace_timer_.disarm();
  } else if (!grace_timer_.is_armed()) {
    exchange_->timers().arm(grace_timer_, auth::kGracePeriod, [this] { cut_off(); });
  }
  return true;
}

void KeyWatch::on_access_change() {
  const KeyWatchPtr self{this};
  if (!check_again() || grace_timer_.is_armed() || withheld_ == nullptr) return;
  if (on_event(std::exchange(withheld_, nullptr))) resume();
}

bool KeyWatch::on_event(const v2store::EventPtr& event) {
  const KeyWatchPtr self{this};
  // A snapshot brings its events before the listeners hear of its users.
  if (context_.replica.is_installing_snapshot() && !check_again()) return false;
  const std::size_t bytes = text_bytes(*event);
  if (has_capacity_for_response(context_, *exchange_, bytes)) return send(event);
  place_ = context_.response_budget.wait(
      exchange_->holder(), bytes,
      [this, event](http::ResponseBudget::Share /*share*/) {
        const KeyWatchPtr held{this};
        place_ = nullptr;
        if (send(event)) watch_->resume();
      },
      [this] { cut_off(); }, http::ResponseBudget::Timeout::from_last_grant);
  return false;
}

// True if the client can take another event now.
bool KeyWatch::send(const v2store::EventPtr& event) {
  if (grace_timer_.is_armed()) {
    withheld_ = event;
    return false;
  }
  exchange_->write(event_text(*event) + '\n');
  if (!is_stream_) {
    stop();
    exchange_->finish({});
    return false;
  }
  const bool is_backlogged = exchange_->unsent_bytes() >= net::Exchange::kBacklogBytes;
  if (!is_backlogged && !must_rest()) return true;
  is_backlogged ? await_client() : rest();
  return false;
}

// While memory is short, the next events of a client that is behind stay in the history.
bool KeyWatch::must_rest() const {
  return context_.response_budget.must_rest(exchange_->holder(), exchange_->unsent_bytes());
}

void KeyWatch::rest() {
  exchange_->timers().arm(rest_, http::ResponseBudget::kRestTime, [this] {
    const KeyWatchPtr self{this};
    must_rest() ? rest() : resume();
  });
}

// A stream that nobody reads would keep its memory for ever.
void KeyWatch::await_client() {
  pause_.begin([this] {
    if (pause_.is_stalled_for(context_.response_timeout)) cut_off();
  });
}

void KeyWatch::on_lost() {
  const KeyWatchPtr self{this};
  stop();
  exchange_->finish({});
}

// Resets the stream, because clients treat a complete response without an event as an error.
void KeyWatch::cut_off() {
  const KeyWatchPtr self{this};
  stop();
  exchange_->reset(net::ResetCode::cancel);
}

void KeyWatch::stop() {
  watch_ = nullptr;
  place_ = nullptr;
  grace_timer_.disarm();
  rest_.disarm();
  pause_.end();
}

}  // namespace quorate::v2
