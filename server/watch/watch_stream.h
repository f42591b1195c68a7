// All watches of one client's stream: its requests in, its responses out, in etcd's order.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include <boost/intrusive/list.hpp>
#include <boost/unordered/unordered_flat_map.hpp>

#include "common/clock.h"
#include "common/function_ref.h"
#include "common/result.h"
#include "server/watch/outbox.h"
#include "server/watch/progress_timer.h"
#include "server/watch/request.h"
#include "server/watch/watcher.h"

namespace quorate::watch {

struct Context;
struct EncodedEvents;
struct ResponseFields;
class StreamPort;

template <class Tag>
using StreamHook =
    boost::intrusive::list_base_hook<boost::intrusive::tag<Tag>,
                                     boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;
using InStreams = StreamHook<struct InStreamsTag>;
using InReady = StreamHook<struct InReadyTag>;

// Made by Hub::open(). Destroying the stream ends all its watches. It sends its responses when the
// turn ends, in Hub::flush(). Thread: main.
class WatchStream : public InStreams, public InReady {
 public:
  WatchStream(Context& context, StreamPort& port);
  ~WatchStream();
  WatchStream(const WatchStream&) = delete;
  WatchStream& operator=(const WatchStream&) = delete;

  // ---- The client's side

  // `permitted`: whether the caller may read the range. An error is sent to the client. Returns the
  // id of the watch, unless it was refused.
  std::optional<std::int64_t> create(const CreateRequest& request, const Status& permitted);
  // True if this watch still waits for `start`, and that is beyond the next revision.
  [[nodiscard]] bool is_ahead(std::int64_t id, Revision start) const;
  // Ends a watch as if the present revision were compacted. Requires: the watch is ahead.
  void end_ahead(std::int64_t id);
  void cancel(std::int64_t id, std::string_view reason = {});
  // Cancels the watches whose range is refused. If that leaves none, the stream fails instead:
  // etcd's Go client reports the error of a stream, but not the reason for a cancellation.
  // The refusal paused() of pause.h only pauses a watch.
  void check_again(FunctionRef<Status(std::string_view key, std::string_view range_end)> may_read);
  // Responds once all watches of the stream have got every event up to the announced revision.
  void ask_progress();
  void on_writable();  // the port is not backlogged any more
  void on_reserved();  // the port has the memory that it had refused

  [[nodiscard]] std::size_t watch_count() const { return watchers_.size(); }
  [[nodiscard]] std::size_t parked_count() const { return parked_.size(); }
  [[nodiscard]] std::size_t pending_events() const { return outbox_.events(); }

  // ---- For the hub's parts

  [[nodiscard]] bool is_full() const;
  [[nodiscard]] bool is_full_for(const Watcher& watcher) const;
  // True if some watches are behind because the client reads slowly. Newer events must then wait
  // too, or they would starve the older ones.
  [[nodiscard]] bool is_late() const { return late_count_ > 0; }
  [[nodiscard]] bool needs_history(Revision at) const;  // see Hub

  // Without memory for the events, the watcher is parked until the port has it.
  void send_events(Watcher& watcher, std::span<Event* const> events, Revision header);
  // The same for a large revision. A full stream parks the watcher, and holds its events.
  // Otherwise the revision would be read and encoded again each time that the stream has drained.
  void send_or_hold(Watcher& watcher, Revision revision,
                    std::shared_ptr<const EncodedEvents> events);
  void send_progress();  // to idle watches that want it
  enum class Cause : std::uint8_t { slow_client, missing_row, restored };
  void fall_behind(Watcher& watcher, Revision cursor, Cause cause);
  void fall_behind_all(Revision cursor);  // all that are synced
  void park(Watcher& watcher, Revision cursor);
  void synced(Watcher& watcher);
  void end_compacted(Watcher& watcher, Revision compacted);

  // Call at the end of the turn. True if parked watches were served. May destroy the stream.
  bool flush();
  void fail(const Error& error);

 private:
  // The one watcher that waits for memory, or has got it and reads its events again. The others
  // stay parked meanwhile, or they could take its memory every time.
  struct Waiter {
    std::int64_t id;
    std::size_t bytes;
  };
  [[nodiscard]] bool is_waiter(const Watcher& it) const { return waiter_ && waiter_->id == it.id; }
  [[nodiscard]] bool reserve(const Watcher& watcher, std::size_t bytes);
  void refuse(std::int64_t id, std::string_view reason);
  [[nodiscard]] std::int64_t free_id();
  void respond(Revision header, const ResponseFields& fields);
  void respond_with_progress();
  [[nodiscard]] bool send_encoded(Watcher& watcher, const EncodedEvents& events);
  // Sends Context::parts, which hold this many encoded events.
  void send_parts(Watcher& watcher, std::size_t events, Revision header);
  void mark_ready();
  void mark_late(Watcher& watcher);
  void clear_late(Watcher& watcher);
  void add(const CreateRequest& request, std::int64_t id, std::string_view key);
  void detach(Watcher& watcher);
  void leave_parked(Watcher& watcher);
  void wait_for_client();
  bool send_held();
  void send_held(Watcher& watcher);
  void resume(Watcher& watcher);
  void stop_waiting(const Watcher& watcher);
  bool unpark();
  void drop_all();

  Context& context_;
  StreamPort& port_;
  boost::unordered_flat_map<std::int64_t, Watcher*> watchers_;
  std::vector<Watcher*> parked_;
  // By the id of a parked watcher: its events of the revision at its cursor.
  std::map<std::int64_t, std::shared_ptr<const EncodedEvents>> held_;
  std::optional<Clock::Steady> stalled_since_;  // parked watchers wait for the client
  std::chrono::nanoseconds client_delay_{};     // the earlier waits since all watchers were synced
  Outbox outbox_;
  std::size_t reserved_bytes_ = 0;  // for the outbox
  std::optional<Waiter> waiter_;
  ProgressTimer::Entry progress_entry_;
  std::int64_t next_id_ = 0;
  std::size_t unsynced_count_ = 0;  // behind or parked
  std::size_t late_count_ = 0;
  bool is_progress_asked_ = false;  // a progress request waits for its response
  bool has_failed_ = false;
};

template <class Hook>
using HookedStreams = boost::intrusive::list<WatchStream, boost::intrusive::base_hook<Hook>,
                                             boost::intrusive::constant_time_size<false>>;
using StreamList = HookedStreams<InStreams>;
using ReadyList = HookedStreams<InReady>;

}  // namespace quorate::watch
