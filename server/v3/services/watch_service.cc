#include "server/v3/services/watch_service.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "common/restored_term.h"
#include "server/auth/errors.h"
#include "server/auth/grace_period.h"
#include "server/replica/base/errors.h"
#include "server/v3/large/event_memory.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/watch/pause.h"
#include "server/watch/request.h"

namespace quorate::v3 {
namespace {

constexpr std::size_t kWatchBytes = 192;  // a watcher and its entry in the index, without keys
// A client gets this long to receive the cancellation of a watch before its stream ends.
constexpr std::chrono::seconds kCancellationTime{1};

// The client's end of a watch stream. Its watches end when the call ends, for whatever reason. As
// in etcd, the client's half-close changes nothing.
class Watching final : public net::Counted<Watching>,
                       public watch::StreamPort,
                       public CountedWatches {
 public:
  Watching(Services& services, CallPtr call) : services_{services}, call_{std::move(call)} {}

  void start() {
    self_ = this;
    call_->mark_as_watch();
    stream_ = services_.replica.watches().open(*this);
    if (services_.inspection != nullptr) services_.inspection->watch_streams.push_back(*this);
    call_->on_cancelled([this] { end(); });
    call_->on_writable([this] { stream_->on_writable(); });
  }

  void take(std::string_view message) {
    etcdserverpb::WatchRequest request;
    if (stream_ == nullptr) return;
    if (!parse_message(message, request)) return fail(stream_unmarshal_error());
    if (request.has_create_request()) count_stream_request(services_, call_->context());
    if (!request.has_create_request() || knows_caller(services_, *call_)) return ask(request);
    services_.replica.reads().confirm(
        [self = boost::intrusive_ptr<Watching>{this}, request](Status status) {
          if (self->stream_ == nullptr) return;
          status ? self->ask(request) : self->fail(status.error());
        });
  }

  // ---- CountedWatches

  [[nodiscard]] std::string client() const override {
    return client_name(caller_.user().username, call_->context().remote);
  }
  [[nodiscard]] std::size_t watch_count() const override { return stream_->watch_count(); }

  // ---- watch::StreamPort

  [[nodiscard]] bool is_backlogged() const override {
    return rest_.is_armed() || call_->is_backlogged();
  }
  [[nodiscard]] bool lacks_memory() const override { return services_.budget.lacks_memory(); }
  [[nodiscard]] bool reserve(std::size_t bytes) override {
    return memory_.reserve(bytes, [this] { stream_->on_reserved(); });
  }
  void release() override { memory_.release(); }
  void send(watch::Frames frames) override {
    if (must_rest()) rest();
    call_->send_frames(std::move(frames.chunks), frames.messages);
  }
  // The stream may be calling us right now, so destroy it later.
  void fail(const Error& error) override {
    call_->fail(error);
    services_.replica.later([self = boost::intrusive_ptr<Watching>{this}] { self->end(); });
  }

 private:
  using Range = std::pair<std::string, std::string>;

  void ask(const etcdserverpb::WatchRequest& request) {
    replica::Counters& counters = services_.counters();
    const auto begun = std::chrono::steady_clock::now();
    std::visit([this](const auto& asked) { ask(asked); }, watch::to_request(request));
    counters.watch_requests.add(std::chrono::steady_clock::now() - begun);
    if (stream_ == nullptr) return;
    watch_bytes_ = std::min(watch_bytes_, stream_->watch_count() * largest_watch_bytes_);
    watches_.set(call_->holder(), watch_bytes_);
  }
  void ask(std::monostate) {}
  void ask(const watch::CreateRequest& request) {
    // A client cannot renew the JWT of an open stream, so only the first watch needs the current
    // auth revision. The token must still be valid.
    const auth::Identity known = caller_.user();
    const Status permitted = check_caller(services_, *call_, [&](const auto& may, const auto& who) {
      return may.watch(known.is_nobody() ? who : known, request.key, request.range_end);
    });
    if (permitted) caller_.remember();
    if (call_->audit != nullptr) call_->audit->watches(request.key, request.range_end, permitted);
    const std::size_t bytes = kWatchBytes + request.key.size() + request.range_end.size();
    watch_bytes_ += bytes;
    largest_watch_bytes_ = std::max(largest_watch_bytes_, bytes);
    const auto id = stream_->create(request, permitted);
    if (id && stream_->is_ahead(*id, request.start) && is_after_restore()) {
      confirm_ahead(*id, request.start);
    }
  }
  void ask(const watch::CancelRequest& request) { stream_->cancel(request.id); }
  void ask(const watch::ProgressRequest& /*request*/) { stream_->ask_progress(); }

  [[nodiscard]] bool is_after_restore() const {
    return is_recently_restored(services_.replica.node().term(), std::chrono::system_clock::now());
  }
  // After a restore, a client resumes its watch at a revision of the lost history, and would miss
  // all changes up to there. But the client may also come from a member that is ahead of this one.
  // A read index tells the two apart.
  void confirm_ahead(std::int64_t id, Revision start) {
    services_.replica.reads().confirm(
        [self = boost::intrusive_ptr<Watching>{this}, id, start](const Status& status) {
          if (self->stream_ == nullptr || !self->stream_->is_ahead(id, start)) return;
          if (status) return self->stream_->end_ahead(id);
          if (status.error() == etcd_error::kTimedOut()) self->confirm_ahead(id, start);
        });
  }

  // Pauses the watches that lack the permission. Each range has a grace period of its own.
  void check_again() {
    if (stream_ == nullptr || !call_->is_open()) return;
    const auto now = std::chrono::steady_clock::now();
    const auto earlier = std::exchange(paused_until_, {});
    auto next_check = now + auth::kGracePeriod;
    const bool is_grpc = call_->context().way == "grpc";
    stream_->check_again([&](std::string_view key, std::string_view range_end) -> Status {
      const Status permitted = caller_.check(
          [&](const auto& may, const auto& who) { return may.watch(who, key, range_end); });
      if (permitted) return {};
      Range range{key, range_end};
      const auto known = earlier.find(range);
      const auto until = known == earlier.end() ? now + auth::kGracePeriod : known->second;
      if (now < until && caller_.gets_grace(permitted.error())) {
        paused_until_.emplace(std::move(range), until);
        next_check = std::min(next_check, until);
        return watch::paused();
      }
      has_cancelled_ = true;
      if (call_->audit != nullptr) call_->audit->watches(key, range_end, permitted);
      // The user may still have the right, and lack only a new login.
      const bool may_resume = permitted.error() != etcd_error::kPermissionDenied() && is_grpc;
      return may_resume ? resumable(permitted.error()) : permitted.error();
    });
    grace_timer_.disarm();
    if (!call_->is_open()) return;
    if (!paused_until_.empty()) {
      call_->timers().arm(grace_timer_, next_check - now, [this] { check_again(); });
    } else if (has_cancelled_ && call_->context().is_python) {
      // python-etcd3 notices only the end of the stream. Other clients keep their streams, because
      // they cannot resume their permitted watches after a compaction or with an expired token.
      call_->timers().arm(grace_timer_, kCancellationTime,
                          [this] { stream_->fail(resumable(etcd_error::kPermissionDenied())); });
    }
  }
  // After this code, etcd's Go client logs in and resumes its watches.
  static Error resumable(const Error& error) { return {Code::unavailable, error.message}; }

  [[nodiscard]] bool must_rest() const {
    return services_.budget.must_rest(call_->holder(), call_->unsent_bytes());
  }
  void rest() {
    call_->timers().arm(rest_, http::ResponseBudget::kRestTime,
                        [this] { must_rest() ? rest() : stream_->on_writable(); });
  }

  void end() {
    unlink();
    rest_.disarm();
    grace_timer_.disarm();
    watches_.clear();
    memory_.release();
    stream_ = nullptr;
    self_ = nullptr;  // last: may destroy this
  }

  Services& services_;
  CallPtr call_;
  LastingCaller caller_{services_, *call_, [this] { check_again(); }};
  std::unique_ptr<watch::WatchStream> stream_;
  EventMemory memory_{services_.budget, *call_};
  net::Timer rest_;
  std::map<Range, std::chrono::steady_clock::time_point> paused_until_;
  net::Timer grace_timer_;
  bool has_cancelled_ = false;   // a watch, for lack of permission
  std::size_t watch_bytes_ = 0;  // an upper bound: a cancellation does not name its keys
  std::size_t largest_watch_bytes_ = 0;
  net::Charge watches_{net::Use::standing};
  boost::intrusive_ptr<Watching> self_;  // while the call is open
};

class WatchHandler final : public StreamHandler {
 public:
  WatchHandler(Services& services, const CallPtr& call) : watching_{new Watching{services, call}} {
    watching_->start();
  }
  void on_message(std::string_view message) override { watching_->take(message); }
  void on_half_close() override {}

 private:
  boost::intrusive_ptr<Watching> watching_;
};

}  // namespace

std::unique_ptr<StreamHandler> open_watch(Services& services, const CallPtr& call) {
  return std::make_unique<WatchHandler>(services, call);
}

}  // namespace quorate::v3
