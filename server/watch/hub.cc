#include "server/watch/hub.h"

#include <algorithm>
#include <ostream>

#include <boost/container/small_vector.hpp>

#include "common/ensure.h"
#include "server/watch/context.h"

namespace quorate::watch {

Hub::Hub(const Config& config, History& history, const Clock& clock, Rng rng, Revision newest)
    : context_{std::make_unique<Context>(config, history, clock, rng, newest)} {}

Hub::~Hub() {
  ENSURE(context_->streams.empty());
}

std::unique_ptr<WatchStream> Hub::open(StreamPort& port) {
  thread_checker_.check();
  return std::make_unique<WatchStream>(*context_, port);
}

bool Hub::has_streams() const {
  return !context_->streams.empty();
}

void Hub::on_applied(std::span<const mvcc::RowPtr> rows) {
  thread_checker_.check();
  ENSURE(!rows.empty());
  if (rows.size() > context_->config.revision_rows_max) {
    return on_applied_many({rows.begin(), rows.end()});
  }
  const Revision revision = rows.front()->mod_revision();
  ENSURE(revision == context_->revision.next());
  context_->revision = revision;
  boost::container::small_vector<EventPtr, 4> events;
  events.reserve(rows.size());
  for (const mvcc::RowPtr& row : rows) {
    ENSURE(row->mod_revision() == revision);
    events.emplace_back(new Event{row});
  }
  deliver(events, revision);
  for (EventPtr& event : events) context_->ring.add(std::move(event));
}

void Hub::on_applied_many(std::vector<mvcc::RowPtr> rows) {
  const Revision revision = rows.front()->mod_revision();
  ENSURE(revision == context_->revision.next());
  on_restored(revision);
  context_->catch_up.offer(std::move(rows));
}

void Hub::deliver(std::span<const EventPtr> events, Revision revision) {
  Matcher& matcher = context_->matcher;
  const auto is_synced = [](const Watcher& watcher, Revision at) {
    return watcher.state == WatcherState::synced && watcher.cursor <= at;
  };
  if (matcher.match(events, is_synced, context_->config.matches_max) < events.size()) {
    matcher.clear();
    for (WatchStream& stream : context_->streams) stream.fall_behind_all(revision);
    return;
  }
  const bool has_previous = context_->previous_rows.find(matcher.without_previous());
  matcher.visit([&](Watcher& watcher, std::span<Event* const> own) {
    WatchStream& stream = *watcher.stream;
    if (stream.is_late() || stream.is_full()) {
      stream.fall_behind(watcher, revision, WatchStream::Cause::slow_client);
    } else if (watcher.wants_previous && !has_previous) {
      stream.fall_behind(watcher, revision, WatchStream::Cause::missing_row);
    } else {
      stream.send_events(watcher, own, revision);
    }
  });
}

void Hub::on_restored(Revision newest) {
  thread_checker_.check();
  ENSURE(newest >= context_->revision);
  if (newest == context_->revision) return;
  const Revision first_missed = context_->revision.next();
  context_->revision = newest;
  context_->ring.restart(newest);
  for (WatchStream& stream : context_->streams) stream.fall_behind_all(first_missed);
}

bool Hub::needs_history(Revision at) const {
  return std::ranges::any_of(context_->streams,
                             [at](const WatchStream& stream) { return stream.needs_history(at); });
}

void Hub::on_time() {
  thread_checker_.check();
  while (WatchStream* stream = context_->progress.take_due()) stream->send_progress();
}

std::optional<Clock::Steady> Hub::next_deadline() const {
  return context_->progress.next();
}

bool Hub::flush() {
  thread_checker_.check();
  // A scan would repeat the failed read, and that error would end streams that open later.
  bool has_more = context_->failure || context_->catch_up.run();
  if (context_->failure) {
    for (WatchStream& stream : context_->streams) stream.fail(*context_->failure);
    context_->failure.reset();
  }
  ReadyList ready;
  ready.swap(context_->ready);
  while (!ready.empty()) {
    WatchStream& stream = ready.front();
    ready.pop_front();  // first: sending may destroy this stream or others
    has_more |= stream.flush();
  }
  context_->ring.trim();
  return has_more;
}

std::uint64_t Hub::events_sent() const {
  return context_->events_sent;
}

Stats Hub::stats() const {
  std::size_t parked = 0;
  std::size_t pending = 0;
  for (const WatchStream& stream : context_->streams) {
    parked += stream.parked_count();
    pending += stream.pending_events();
  }
  return {.streams = context_->streams.size(),
          .watchers = context_->watchers.in_use(),
          .slow_watchers = context_->catch_up.size() + parked,
          .events_sent = context_->events_sent,
          .pending_events = pending,
          .ring_bytes = context_->ring.bytes(),
          .watch_bytes = context_->watch_bytes()};
}

void Hub::dump(std::ostream& out) const {
  const Stats now = stats();
  out << "watch revision=" << context_->revision.value()
      << " ring_from=" << context_->ring.oldest().value() << " ring_bytes=" << now.ring_bytes
      << " streams=" << now.streams << " watchers=" << now.watchers << " slow=" << now.slow_watchers
      << " events_sent=" << now.events_sent << '\n';
}

}  // namespace quorate::watch
