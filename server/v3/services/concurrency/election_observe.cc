// Observe: streams the election's leader and the values that it proclaims.
#include <utility>

#include "proto/v3election.pb.h"
#include "server/concurrency/observer.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/services/concurrency/election_service.h"
#include "server/v3/services/concurrency/inner_watch.h"
#include "server/v3/services/concurrency/lock_call.h"
#include "server/v3/services/concurrency/queue_requests.h"

namespace quorate::v3 {
namespace {

using concurrency::Heard;

// The open call and pending callbacks keep this object alive. As in etcd, the stream always ends
// without an error.
class Observation final : public net::Counted<Observation>, public WatchListener {
 public:
  Observation(Services& services, CallPtr call, std::string name)
      : services_{services}, call_{std::move(call)}, name_{std::move(name)} {}
  ~Observation() override { stop_watching(); }

  void start() {
    call_->on_cancelled(
        [self = boost::intrusive_ptr<Observation>{this}] { self->stop_watching(); });
    call_->on_writable([this] {
      if (watch_ != nullptr) watch_->resume();
    });
    services_.replica.reads().confirm(
        [self = boost::intrusive_ptr<Observation>{this}](Status status) {
          if (!status) return self->call_->finish();
          if (self->call_->is_open()) self->begin();
        });
  }

  // ---- WatchListener

  void on_event(const etcdserverpb::ResponseHeader& header, const mvccpb::Event& event) override {
    const bool is_put = event.type() == mvccpb::Event::PUT;
    const concurrency::NextToSee next =
        observer_.heard({is_put ? Heard::Kind::put : Heard::Kind::deleted, event.kv().key(),
                         Revision{event.kv().mod_revision()}});
    if (const auto* show = std::get_if<concurrency::ShowHeard>(&next)) {
      return show_heard(*show, header, event.kv());
    }
    run(next);
  }
  void on_lost(const Error& /*error*/) override { call_->finish(); }
  [[nodiscard]] bool is_backlogged() const override { return call_->is_backlogged(); }
  [[nodiscard]] bool is_paused() const override { return caller_.is_paused(); }
  [[nodiscard]] EventMemory* memory() override { return &memory_; }

 private:
  void begin() {
    const Status permitted = check_caller(services_, *call_, may_follow(name_));
    if (call_->audit != nullptr) call_->audit->watches({}, {}, permitted);
    if (!permitted) return call_->finish();
    is_permitted_ = true;
    caller_.remember();
    run(observer_.begin());
  }
  void check_again() {
    if (!is_permitted_) return;
    const Status permitted = caller_.check_or_pause(may_follow(name_));
    if (permitted) {
      if (watch_ != nullptr) watch_->check_again();
      if (!is_paused() && std::exchange(must_look_, false)) look();
      return;
    }
    is_permitted_ = false;
    stop_watching();
    if (call_->audit != nullptr) call_->audit->watches({}, {}, permitted);
    const boost::intrusive_ptr<Observation> self{this};
    call_->finish();
  }

  void run(const concurrency::NextToSee& next) {
    if (!call_->is_open()) return;
    if (std::holds_alternative<concurrency::LookFirst>(next)) return look();
    if (const auto* queue = std::get_if<concurrency::FollowQueue>(&next)) {
      const concurrency::QueueRange range{name_};
      return watch({.key = range.begin(), .range_end = range.end(), .start = queue->after.next()});
    }
  }

  void look() {
    stop_watching();
    fetch_oldest(services_.replica, name_,
                 [self = boost::intrusive_ptr<Observation>{this}](Result<Oldest> oldest) {
                   if (!oldest) return self->call_->finish();
                   if (self->is_permitted_) self->looked(*oldest);
                 });
  }
  void looked(const Oldest& oldest) {
    std::optional<std::string> key;
    if (oldest.row) key = std::string{oldest.row->key()};
    const concurrency::NextToSee next = observer_.looked(key, oldest.revision);
    const auto* show = std::get_if<concurrency::ShowFirst>(&next);
    if (show == nullptr) return run(next);
    const auto send = [this, oldest, next_key = show->follow] {
      const boost::intrusive_ptr<Observation> self{this};
      memory_.release();
      must_look_ = is_paused();
      if (must_look_) return;
      if (call_->is_open()) call_->send(leader_reply(services_, *oldest.row, oldest.revision));
      follow(next_key);
    };
    if (call_->is_open() && memory_.reserve(oldest.row->value().size(), send)) send();
  }

  void show_heard(const concurrency::ShowHeard& show, const etcdserverpb::ResponseHeader& header,
                  const mvccpb::KeyValue& kv) {
    v3electionpb::LeaderResponse response;
    *response.mutable_header() = header;
    if (show.follow) response.mutable_header()->set_revision(kv.mod_revision());
    *response.mutable_kv() = kv;
    call_->send(Reply{response});
    if (show.follow) follow(*show.follow);
  }

  void follow(const concurrency::FollowKey& key) {
    watch({.key = key.key, .start = key.after.next()});
  }
  void watch(const watch::CreateRequest& request) {
    stop_watching();
    if (!call_->is_open()) return;
    watch_ = new InnerWatch{services_.replica, *this};
    watch_->start(request);
  }
  void stop_watching() {
    if (watch_ != nullptr) std::exchange(watch_, nullptr)->stop();
  }

  Services& services_;
  CallPtr call_;
  std::string name_;
  concurrency::Observer observer_;
  LastingCaller caller_{services_, *call_, [this] { check_again(); }};
  bool is_permitted_ = false;
  bool must_look_ = false;  // a leader was found during the pause, and not shown
  EventMemory memory_{services_.budget, *call_};
  InnerWatchPtr watch_;
};

}  // namespace

void election_observe(Services& services, const CallPtr& call, std::string_view message) {
  v3electionpb::LeaderRequest request;
  if (!parse_or_fail_stream(message, *call, request)) return;
  boost::intrusive_ptr<Observation> observation{new Observation{services, call, request.name()}};
  observation->start();
}

}  // namespace quorate::v3
