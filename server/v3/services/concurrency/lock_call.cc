#include "server/v3/services/concurrency/lock_call.h"

#include <utility>

#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/services.h"
#include "server/v3/services/concurrency/election_service.h"
#include "server/v3/services/concurrency/inner_watch.h"
#include "server/v3/services/concurrency/queue_requests.h"

namespace quorate::v3 {
namespace {

using concurrency::Contender;
using concurrency::QueueScan;

// The open call and pending callbacks keep this object alive.
class LockCallRun final : public net::Counted<LockCallRun>, public WatchListener {
 public:
  LockCallRun(Services& services, CallPtr call, concurrency::LockCall lock_call,
              RespondToWinner response)
      : services_{services},
        call_{std::move(call)},
        contender_{std::move(lock_call)},
        response_{response} {}
  ~LockCallRun() override { stop_watching(); }

  void start() {
    call_->on_cancelled([self = boost::intrusive_ptr<LockCallRun>{this}] {
      self->stop_watching();
      // When the server stops, a waiting client retries on another member and finds its key again.
      // So keep the key: a late withdrawal could delete it after the client has got the lock.
      const concurrency::Next next = self->contender_.leave();
      if (!self->services_.lasting.is_ending() || !self->is_waiting_) self->run(next);
    });
    const Status known = check_caller(services_, *call_, [](const auto& may, const auto& who) {
      return may.may(who, auth::Action::grant_lease);
    });
    if (!known) return call_->fail(as_client_error(known.error()));
    caller_.remember();
    run(contender_.begin());
  }

  // ---- WatchListener

  void on_event(const etcdserverpb::ResponseHeader& /*header*/,
                const mvccpb::Event& /*event*/) override {
    stop_watching();
    run(contender_.deleted());
  }
  void on_lost(const Error& error) override { run(contender_.failed(error)); }

 private:
  void run(const concurrency::Next& next) {
    const boost::intrusive_ptr<LockCallRun> self{this};
    std::visit([this](const auto& step) { carry_out(step); }, next);
  }

  void carry_out(const concurrency::Idle& /*step*/) {}

  void carry_out(const concurrency::GrantLease& /*step*/) {
    grant_session(services_.replica, *call_, caller_.user(),
                  [self = boost::intrusive_ptr<LockCallRun>{this}](Result<LeaseId> lease) {
                    self->run(self->contender_.granted(lease));
                  });
    call_->own_last_proposal(services_.replica);
  }

  void carry_out(const concurrency::TakePlace& step) {
    const Status permitted = check_caller(services_, *call_, [&](const auto& may, const auto& who) {
      return may.claim(who, {contender_.lock_call().name, step.key, step.lease});
    });
    if (!permitted) return run(contender_.placed(permitted.error()));
    caller_.remember();  // authentication may have been enabled meanwhile
    propose_txn(services_.replica, *call_, caller_.user(),
                place_taking(contender_.lock_call(), step),
                [self = boost::intrusive_ptr<LockCallRun>{this}](Result<replica::Applied> applied) {
                  self->take_place(applied);
                });
    call_->own_last_proposal(services_.replica);
  }
  void take_place(const Result<replica::Applied>& applied) {
    if (!applied) return run(contender_.placed(applied.error()));
    run(contender_.placed(placed(*applied, contender_.place().key, index())));
  }

  // Has no effect while the contender takes its place. So LookAhead calls it too.
  bool check_again() {
    const Status permitted = caller_.check_or_pause(may_follow(contender_.lock_call().name));
    if (permitted) return true;
    stop_watching();
    run(contender_.failed(permitted.error()));
    return false;
  }

  void on_access_change() {
    if (!check_again() || caller_.is_paused()) return;
    if (std::exchange(must_look_, false)) run(contender_.deleted());
  }

  void carry_out(const concurrency::LookAhead& step) {
    if (!check_again()) return;
    const Revision looked_at = services_.replica.store().revision();
    scan_queue(
        services_.replica,
        QueueScan{contender_.lock_call().name, step.before.prev(), QueueScan::Wants::youngest},
        [self = boost::intrusive_ptr<LockCallRun>{this},
         looked_at](const std::optional<concurrency::Place>& ahead) {
          self->must_look_ = self->caller_.is_paused();
          if (self->must_look_) return;
          const auto own = self->index().find(self->contender_.place().key);
          const bool is_there = own && own->create_revision == self->contender_.place().created;
          self->run(self->contender_.looked({ahead, is_there, looked_at}));
        });
  }

  void carry_out(const concurrency::AwaitDeletion& step) {
    is_waiting_ = true;
    services_.lasting.add_wait(*call_);
    watch::CreateRequest request;
    request.key = step.key;
    request.start = step.after.next();
    request.skips_puts = true;
    watch_ = new InnerWatch{services_.replica, *this};
    watch_->start(request);
  }

  void carry_out(const concurrency::Won& step) {
    response_(services_, *call_, contender_.lock_call(), step);
  }

  // The client may have called again and won with the same key by the time that a copy arrives.
  void carry_out(const concurrency::Withdraw& step) {
    etcdserverpb::TxnRequest txn = withdrawal(step.place);
    // An old etcd might apply a denied withdrawal: see replica::needs_early_permission().
    const replica::Access& access = services_.replica.access();
    if (access.is_on() && !access.authorizer().txn(caller_.user(), txn)) return;
    propose_txn(
        services_.replica, *call_, caller_.user(), std::move(txn),
        [](const Result<replica::Applied>&) {}, replica::Repeat::once);
  }

  void carry_out(const concurrency::Lost& step) {
    if (step.withdraw) carry_out(concurrency::Withdraw{*step.withdraw});
    call_->fail(as_client_error(step.error));
  }

  void stop_watching() {
    if (watch_ != nullptr) std::exchange(watch_, nullptr)->stop();
  }
  [[nodiscard]] const mvcc::KeyIndex& index() const { return services_.replica.store().index(); }

  Services& services_;
  CallPtr call_;
  LastingCaller caller_{services_, *call_, [this] { on_access_change(); }};
  Contender contender_;
  RespondToWinner response_;
  InnerWatchPtr watch_;      // while another contender is ahead
  bool is_waiting_ = false;  // another contender was found ahead
  bool must_look_ = false;   // after the pause, during which the contender must not win
};

}  // namespace

void start_lock_call(Services& services, const CallPtr& call, concurrency::LockCall lock_call,
                     RespondToWinner response) {
  call->will_last();
  boost::intrusive_ptr<LockCallRun> run{
      new LockCallRun{services, call, std::move(lock_call), response}};
  run->start();
}

}  // namespace quorate::v3
