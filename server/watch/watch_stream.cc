#include "server/watch/watch_stream.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "common/ensure.h"
#include "common/etcd_error.h"
#include "server/watch/context.h"
#include "server/watch/pause.h"

namespace quorate::watch {
namespace {

constexpr std::int64_t kNoWatch = -1;  // the id in responses that concern no single watch
constexpr std::string_view kDuplicateId = "mvcc: duplicate watch ID provided on the WatchStream";
constexpr std::string_view kEmptyRange = "mvcc: watcher range is empty";
constexpr std::size_t kMessageBytesMax = 0x7fffffff;  // the most that Go's gRPC sends
constexpr std::size_t kUnparkedAtOnce = 2000;
// While memory is short, a watcher catches up in steps of this size, because it may have stalled.
constexpr std::size_t kRationBytes = 48 * 1024;

// As Go prints a gRPC error, which is what etcd puts into cancel_reason.
std::string grpc_text(const Error& error) {
  return "rpc error: code = " + std::string{code_name(error.code)} + " desc = " + error.message;
}

bool is_empty(std::string_view key, std::string_view range_end) {
  const bool is_open = range_end.size() == 1 && range_end[0] == '\0';
  return !range_end.empty() && !is_open && range_end <= key;
}

// A watcher that lacks the permission is parked, but not among those that resume by themselves.
bool is_paused(const Watcher& watcher) {
  return watcher.state == WatcherState::parked && watcher.place == Watcher::kNone;
}

}  // namespace

WatchStream::WatchStream(Context& context, StreamPort& port) : context_{context}, port_{port} {
  context_.streams.push_back(*this);
}

WatchStream::~WatchStream() {
  drop_all();
}

// ---- Requests

std::optional<std::int64_t> WatchStream::create(const CreateRequest& request,
                                                const Status& permitted) {
  if (has_failed_) return std::nullopt;
  // An empty key is the smallest one.
  const std::string_view key = request.key.empty() ? std::string_view{"\0", 1} : request.key;
  if (!permitted) {
    refuse(kNoWatch, grpc_text(permitted.error()));
  } else if (is_empty(key, request.range_end)) {
    refuse(kNoWatch, kEmptyRange);
  } else if (request.id != 0 && watchers_.contains(request.id)) {
    refuse(kNoWatch, kDuplicateId);
  } else {
    const std::int64_t id = request.id == 0 ? free_id() : request.id;
    respond(context_.revision, {.watch_id = id, .is_created = true});
    add(request, id, key);
    return id;
  }
  return std::nullopt;
}

bool WatchStream::is_ahead(std::int64_t id, Revision start) const {
  if (has_failed_ || start <= context_.revision.next()) return false;
  const auto at = watchers_.find(id);
  return at != watchers_.end() && at->second->state != WatcherState::ended &&
         at->second->cursor == start;
}

void WatchStream::end_ahead(std::int64_t id) {
  end_compacted(*watchers_.at(id), context_.revision);
}

void WatchStream::add(const CreateRequest& request, std::int64_t id, std::string_view key) {
  Watcher& watcher = context_.watchers.take();
  watchers_.emplace(id, &watcher);
  watcher.stream = this;
  watcher.id = id;
  watcher.interest = &context_.index.acquire(mvcc::KeyRange::of(key, request.range_end));
  watcher.skips_puts = request.skips_puts;
  watcher.skips_deletes = request.skips_deletes;
  watcher.wants_previous = request.wants_previous;
  watcher.wants_fragments = request.wants_fragments;
  watcher.wants_progress = request.wants_progress;
  if (request.wants_progress) context_.progress.start(progress_entry_, *this);
  list(watcher);
  watcher.cursor = request.start == Revision{} ? context_.revision.next() : request.start;
  if (watcher.cursor > context_.revision) return;
  watcher.state = WatcherState::behind;
  ++unsynced_count_;
  context_.catch_up.add(watcher);
  // A negative start revision counts as compacted. etcd does the same, except for -1, where it
  // sends no past events.
  const Revision compacted = context_.history.compacted();
  if (watcher.cursor < std::max(compacted, Revision{})) end_compacted(watcher, compacted);
}

std::int64_t WatchStream::free_id() {
  while (watchers_.contains(next_id_)) ++next_id_;
  return next_id_++;
}

void WatchStream::refuse(std::int64_t id, std::string_view reason) {
  respond(context_.revision,
          {.watch_id = id, .is_created = true, .is_canceled = true, .cancel_reason = reason});
}

void WatchStream::cancel(std::int64_t id, std::string_view reason) {
  const auto at = watchers_.find(id);
  if (has_failed_ || at == watchers_.end()) return;
  Watcher& watcher = *at->second;
  watchers_.erase(at);
  detach(watcher);
  context_.watchers.give_back(watcher);
  respond(context_.revision, {.watch_id = id, .is_canceled = true, .cancel_reason = reason});
  respond_with_progress();
}

void WatchStream::check_again(
    FunctionRef<Status(std::string_view key, std::string_view range_end)> may_read) {
  if (has_failed_) return;
  const auto pause = [this](Watcher& watcher) {
    if (watcher.state == WatcherState::synced) {
      watcher.cursor = std::max(watcher.cursor, context_.revision.next());
      watcher.had_kept_up = true;
      ++unsynced_count_;
    } else if (watcher.state == WatcherState::behind) {
      watcher.cursor = context_.catch_up.cursor_of(watcher);
      context_.catch_up.remove(watcher);
    } else {
      leave_parked(watcher);
    }
    stop_waiting(watcher);
    clear_late(watcher);
    unlist(watcher);
    watcher.state = WatcherState::parked;
    watcher.place = Watcher::kNone;
  };
  std::map<std::int64_t, Error> refused;
  bool has_others = false;
  for (const auto& [id, watcher] : watchers_) {
    if (watcher->state == WatcherState::ended) continue;
    const mvcc::KeyRange range = RangeIndex::range_of(*watcher->interest);
    const bool is_open = range.shape() == mvcc::KeyRange::Shape::open;
    const Status permitted =
        may_read(range.begin_key(), is_open ? std::string_view{"\0", 1} : range.end_key());
    if (!permitted) {
      pause(*watcher);
    } else if (is_paused(*watcher)) {
      resume(*watcher);
    }
    if (permitted || permitted.error() == paused()) {
      has_others = true;
    } else {
      refused.emplace(id, permitted.error());
    }
  }
  if (!has_others && !refused.empty()) return fail(refused.begin()->second);
  // A progress response would claim that the refused watches have got all their events.
  const bool is_progress_asked = std::exchange(is_progress_asked_, false);
  for (const auto& [id, error] : refused) cancel(id, grpc_text(error));
  is_progress_asked_ = is_progress_asked;
  respond_with_progress();
}

void WatchStream::ask_progress() {
  if (has_failed_) return;
  // A watch that starts in the future must not get an earlier revision. As etcd, do not respond.
  const bool all_began = std::all_of(watchers_.begin(), watchers_.end(), [&](const auto& entry) {
    return entry.second->cursor <= context_.revision.next();
  });
  if (!all_began) return;
  is_progress_asked_ = true;
  respond_with_progress();
}

void WatchStream::respond_with_progress() {
  if (!is_progress_asked_ || unsynced_count_ > 0) return;
  is_progress_asked_ = false;
  respond(context_.revision, {.watch_id = kNoWatch});
}

void WatchStream::on_writable() {
  mark_ready();
}

void WatchStream::on_reserved() {
  mark_ready();
  if (port_.is_backlogged()) waiter_.reset();  // it would keep the memory while its client stalls
  if (!waiter_ || has_failed_) return;
  Watcher& watcher = *watchers_.at(waiter_->id);
  if (held_.contains(watcher.id)) return send_held(watcher);
  leave_parked(watcher);
  resume(watcher);
}

// ---- Responses

void WatchStream::respond(Revision header, const ResponseFields& fields) {
  if (has_failed_) return;
  add_response(context_.header_at(header), fields, {}, outbox_);
  mark_ready();
  if (outbox_.bytes() > context_.config.stream_bytes_max + context_.config.response_bytes_max &&
      port_.is_backlogged()) {
    // etcd's Go client resumes after this code.
    fail({Code::unavailable, etcd_error::kTooManyRequests.text()});
  }
}

// If false, the watcher has become the waiter, and must be parked.
bool WatchStream::reserve(const Watcher& watcher, std::size_t bytes) {
  const std::size_t needed = outbox_.bytes() + bytes;
  if (is_waiter(watcher)) {
    waiter_.reset();
  } else if (needed <= reserved_bytes_ + context_.config.unreserved_bytes_max) {
    return true;
  } else if (!port_.reserve(needed)) {
    waiter_ = {watcher.id, bytes};
    return false;
  }
  reserved_bytes_ = needed;
  return true;
}

void WatchStream::send_events(Watcher& watcher, std::span<Event* const> events, Revision header) {
  if (has_failed_) return;
  const bool is_behind = watcher.state == WatcherState::behind;
  std::size_t most = is_behind && port_.lacks_memory() ? kRationBytes : SIZE_MAX;
  if (is_waiter(watcher)) most = waiter_->bytes;
  const Revision compacted = context_.compacted_for(watcher);
  context_.parts.clear();
  // Of the whole revisions that fit, and at least of the first.
  std::size_t count = 0;
  std::size_t bytes = 0;
  for (std::size_t at = 0, sum = 0; at < events.size();) {
    const SharedBytes& part = watcher.bytes_of(*events[at++], compacted);
    sum += part.size();
    if (count > 0 && sum > most) break;
    context_.parts.push_back(&part);
    if (at < events.size() && events[at]->revision() == events[at - 1]->revision()) continue;
    count = at;
    bytes = sum;
  }
  if (!reserve(watcher, bytes)) {
    const Revision first = events.front()->revision();
    return is_behind ? park(watcher, first) : fall_behind(watcher, first, Cause::slow_client);
  }
  context_.parts.resize(count);
  send_parts(watcher, count, header);
  if (count < events.size()) park(watcher, events[count]->revision());
}

void WatchStream::send_or_hold(Watcher& watcher, Revision revision,
                               std::shared_ptr<const EncodedEvents> events) {
  if (has_failed_ || (!is_full_for(watcher) && send_encoded(watcher, *events))) return;
  park(watcher, revision);
  held_.emplace(watcher.id, std::move(events));
}

bool WatchStream::send_encoded(Watcher& watcher, const EncodedEvents& events) {
  if (!reserve(watcher, events.bytes)) return false;
  context_.parts.clear();
  for (const SharedBytes& block : events.blocks) context_.parts.push_back(&block);
  send_parts(watcher, events.count, context_.revision);
  return true;
}

void WatchStream::send_parts(Watcher& watcher, std::size_t events, Revision header) {
  if (has_failed_) return;
  const auto& parts = context_.parts;
  const std::string_view field = context_.header_at(header);
  if (watcher.wants_fragments) {
    add_fragments(field, watcher.id, parts, context_.config.fragment_bytes, outbox_);
  } else if (response_size(field, watcher.id, parts) <= kMessageBytesMax) {
    add_response(field, {.watch_id = watcher.id}, parts, outbox_);
  } else {
    return fail({Code::resource_exhausted, "grpc: trying to send message larger than max"});
  }
  watcher.was_told = true;
  context_.events_sent += events;
  mark_ready();
}

void WatchStream::send_progress() {
  std::vector<Watcher*> idle;
  for (const auto& [id, watcher] : watchers_) {
    const bool was_told = watcher->was_told;
    watcher->was_told = false;
    if (!watcher->wants_progress || was_told) continue;
    const bool began = watcher->cursor <= context_.revision.next();
    if (watcher->state == WatcherState::synced && began) idle.push_back(watcher);
  }
  if (is_full()) return;
  std::sort(idle.begin(), idle.end(),
            [](const Watcher* a, const Watcher* b) { return a->id < b->id; });
  for (const Watcher* watcher : idle) respond(context_.revision, {.watch_id = watcher->id});
}

bool WatchStream::is_full() const {
  return outbox_.bytes() >= context_.config.stream_bytes_max || !held_.empty() || waiter_ ||
         port_.is_backlogged();
}

bool WatchStream::is_full_for(const Watcher& watcher) const {
  return !is_waiter(watcher) && is_full();
}

bool WatchStream::needs_history(Revision at) const {
  if (unsynced_count_ == 0) return false;
  const Clock::Steady now = context_.clock.now();
  const auto delay = client_delay_ + (now - stalled_since_.value_or(now));
  if (delay >= context_.config.client_delay_max) return false;
  // The events of revision `at` stay, but their previous rows do not.
  return std::ranges::any_of(watchers_, [&](const auto& entry) {
    const Watcher& watcher = *entry.second;
    if (!watcher.had_kept_up || is_paused(watcher)) return false;
    if (watcher.state == WatcherState::parked) return watcher.cursor <= at;
    return watcher.state == WatcherState::behind && context_.catch_up.cursor_of(watcher) <= at;
  });
}

void WatchStream::mark_ready() {
  if (!InReady::is_linked()) context_.ready.push_back(*this);
}

bool WatchStream::flush() {
  if (has_failed_) {
    drop_all();
    return false;
  }
  const bool is_backlogged = port_.is_backlogged();
  bool has_more = false;
  if (is_backlogged) {
    wait_for_client();
  } else {
    if (stalled_since_) client_delay_ += context_.clock.now() - *stalled_since_;
    stalled_since_.reset();
    if (!waiter_) has_more = held_.empty() ? unpark() : send_held();
  }
  // The connection counts what it is sent. So events always leave, and end their reservation.
  if (!waiter_) port_.release();
  reserved_bytes_ = 0;
  if (is_backlogged ? outbox_.events() > 0 : !outbox_.is_empty()) port_.send(outbox_.take());
  return has_more;
}

// on_writable() marks the stream ready again.
void WatchStream::wait_for_client() {
  if (parked_.empty()) return;
  const Clock::Steady now = context_.clock.now();
  if (!stalled_since_) stalled_since_ = now;
  if (now - *stalled_since_ >= context_.config.held_max || port_.lacks_memory()) held_.clear();
  if (!held_.empty()) mark_ready();  // to look at the time again
}

// The watchers stay parked until nothing is held. Then they resume together, and share one scan.
bool WatchStream::send_held() {
  while (!held_.empty() && !waiter_ && outbox_.bytes() < context_.config.stream_bytes_max) {
    send_held(*watchers_.at(held_.begin()->first));
  }
  mark_ready();
  return true;
}

void WatchStream::send_held(Watcher& watcher) {
  if (!send_encoded(watcher, *held_.at(watcher.id))) return;
  held_.erase(watcher.id);
  watcher.cursor = watcher.cursor.next();
}

void WatchStream::fail(const Error& error) {
  if (std::exchange(has_failed_, true)) return;
  static_cast<void>(outbox_.take());
  mark_ready();
  port_.fail(error);
}

// ---- The states of the watchers

void WatchStream::mark_late(Watcher& watcher) {
  if (watcher.is_late) return;
  watcher.is_late = true;
  ++late_count_;
}

void WatchStream::clear_late(Watcher& watcher) {
  if (!watcher.is_late) return;
  watcher.is_late = false;
  --late_count_;
}

void WatchStream::fall_behind(Watcher& watcher, Revision cursor, Cause cause) {
  ENSURE(watcher.state == WatcherState::synced);
  watcher.cursor = cursor;
  watcher.state = WatcherState::behind;
  watcher.had_kept_up = true;
  ++unsynced_count_;
  if (cause == Cause::slow_client) mark_late(watcher);
  context_.catch_up.add(watcher);
  if (cause == Cause::slow_client && is_full()) park(watcher, cursor);
}

void WatchStream::fall_behind_all(Revision cursor) {
  for (const auto& [id, watcher] : watchers_) {
    if (watcher->state != WatcherState::synced || watcher->cursor > context_.revision) continue;
    fall_behind(*watcher, std::max(watcher->cursor, cursor), Cause::restored);
  }
}

void WatchStream::park(Watcher& watcher, Revision cursor) {
  if (has_failed_) return;
  ENSURE(watcher.state == WatcherState::behind);
  context_.catch_up.remove(watcher);
  unlist(watcher);
  mark_late(watcher);
  watcher.cursor = cursor;
  watcher.state = WatcherState::parked;
  watcher.place = static_cast<std::uint32_t>(parked_.size());
  parked_.push_back(&watcher);
  mark_ready();
}

// Resumes the watchers that have waited longest, about as many as fill a stream with responses.
// Resuming a hundred thousand only to park them again would make every turn long.
bool WatchStream::unpark() {
  if (parked_.empty()) return false;
  const auto count =
      static_cast<std::ptrdiff_t>(std::min<std::size_t>(parked_.size(), kUnparkedAtOnce));
  std::for_each_n(parked_.begin(), count, [this](Watcher* watcher) { resume(*watcher); });
  parked_.erase(parked_.begin(), parked_.begin() + count);
  for (std::uint32_t place = 0; place < parked_.size(); ++place) parked_[place]->place = place;
  if (!parked_.empty()) mark_ready();  // the rest resume next turn, even if these get no events
  return true;
}

void WatchStream::resume(Watcher& watcher) {
  watcher.state = WatcherState::behind;
  list(watcher);
  watcher.cursor > context_.revision ? synced(watcher) : context_.catch_up.add(watcher);
}

void WatchStream::stop_waiting(const Watcher& watcher) {
  if (!is_waiter(watcher)) return;
  waiter_.reset();
  mark_ready();
}

void WatchStream::synced(Watcher& watcher) {
  stop_waiting(watcher);
  watcher.state = WatcherState::synced;
  if (--unsynced_count_ == 0) client_delay_ = {};
  clear_late(watcher);
  respond_with_progress();
}

void WatchStream::end_compacted(Watcher& watcher, Revision compacted) {
  detach(watcher);
  respond({}, {.watch_id = watcher.id, .is_canceled = true, .compact_revision = compacted});
  respond_with_progress();
}

void WatchStream::leave_parked(Watcher& watcher) {
  if (is_paused(watcher)) return;
  held_.erase(watcher.id);
  parked_[watcher.place] = parked_.back();
  parked_[watcher.place]->place = watcher.place;
  parked_.pop_back();
}

// Removes the watcher from everything but watchers_.
void WatchStream::detach(Watcher& watcher) {
  if (watcher.state == WatcherState::ended) return;
  stop_waiting(watcher);
  if (watcher.state == WatcherState::behind) context_.catch_up.remove(watcher);
  if (watcher.state == WatcherState::parked) leave_parked(watcher);
  if (watcher.state != WatcherState::synced) --unsynced_count_;
  clear_late(watcher);
  unlist(watcher);
  context_.index.release(*std::exchange(watcher.interest, nullptr));
  watcher.state = WatcherState::ended;
}

void WatchStream::drop_all() {
  for (const auto& [id, watcher] : watchers_) {
    detach(*watcher);
    context_.watchers.give_back(*watcher);
  }
  watchers_.clear();
}

}  // namespace quorate::watch
