// LeaseKeepAlive: renews a stream of lease ids, and responds in order.
#include <chrono>
#include <optional>
#include <utility>

#include "common/wire.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/services/lease_service.h"
#include "server/v3/services/renewal_window.h"

namespace quorate::v3 {
namespace {

// Ids queue up at a follower, behind an expiring lease, or while the client does not read. With so
// many, the stream is not read until half of them are done.
constexpr std::size_t kHeldFrom = 4096;

// Lives until the last pending renewal has completed, even if the stream ends earlier.
class KeepAlives : public net::Counted<KeepAlives> {
 public:
  KeepAlives(Services& services, CallPtr call) : services_{services}, call_{std::move(call)} {}

  void start() {
    call_->on_writable([self = Self{this}] { self->advance(); });
  }
  void add(LeaseId id) {
    count_stream_request(services_, call_->context());
    window_.add(id);
    advance();
  }
  void half_close() {
    is_half_closed_ = true;
    advance();
  }

 private:
  using Self = boost::intrusive_ptr<KeepAlives>;
  using Renewal = RenewalWindow::Renewal;

  // Begins no renewal while the client does not read, or while one waits at the gate. So streams
  // take turns there, and a busy one cannot make another's lease expire.
  void advance() {
    if (std::exchange(is_in_turn_, true)) return;  // the loop below goes on
    while (call_->is_open()) {
      if (const auto response = window_.next_response(std::chrono::steady_clock::now())) {
        respond(*response);
        continue;
      }
      const auto renewal =
          at_gate_ > 0 || call_->is_backlogged() ? std::nullopt : window_.next_renewal();
      if (!renewal) break;
      renew_for_caller(*renewal);
    }
    is_in_turn_ = false;
    pace_client();
    if (is_half_closed_ && window_.size() == 0 && call_->is_open()) call_->finish();
  }

  void pace_client() {
    waiting_.set(call_->holder(), window_.size() * sizeof(LeaseId));
    const bool is_behind = window_.size() >= (is_held_ ? kHeldFrom / 2 : kHeldFrom);
    if (std::exchange(is_held_, is_behind) != is_behind) call_->hold_requests(is_behind);
  }

  void renew_for_caller(Renewal renewal) {
    if (knows_caller(services_, *call_)) return renew(renewal);
    services_.replica.reads().confirm([self = Self{this}, renewal](Status s) {
      if (!s) return self->finished(renewal, s.error());
      self->renew(renewal);
    });
  }

  void renew(Renewal renewal) {
    const Status permitted = check_caller(services_, *call_, [&](const auto& may, const auto& who) {
      return may.lease_keep_alive(who, renewal.id);
    });
    if (!permitted) return finished(renewal, permitted.error());
    if (!services_.is_leader()) {
      ++at_gate_;
      return services_.leader_gate.enter(
          call_, [self = Self{this}, renewal] { self->ask_leader(renewal); });
    }
    services_.replica.leases().renew(
        renewal.id,
        [self = Self{this}, renewal](Result<std::int64_t> ttl) { self->finished(renewal, ttl); });
  }

  void ask_leader(Renewal renewal) {
    services_.replica.leases().renew(renewal.id,
                                     [self = Self{this}, renewal](Result<std::int64_t> ttl) {
                                       self->services_.leave_leader_gate(ttl);
                                       self->finished(renewal, ttl);
                                     });
    --at_gate_;
    advance();
  }

  void finished(Renewal renewal, const Result<std::int64_t>& ttl) {
    window_.finished(renewal.number, ttl, std::chrono::steady_clock::now());
    advance();
  }

  void respond(const RenewalWindow::Response& renewed) {
    if (!renewed.ttl) return call_->fail(renewed.ttl.error());
    using Fields = etcdserverpb::LeaseKeepAliveResponse;
    Reply response;
    std::string& out = response.tail();
    append_header(services_.header(), out);
    wire::append_number(Fields::kIDFieldNumber, renewed.id.value(), out);
    wire::append_number(Fields::kTTLFieldNumber, *renewed.ttl, out);
    call_->send(std::move(response));
  }

  Services& services_;
  CallPtr call_;
  RenewalWindow window_;
  net::Charge waiting_{net::Use::standing};
  std::size_t at_gate_ = 0;  // renewals that wait there
  bool is_in_turn_ = false;
  bool is_held_ = false;
  bool is_half_closed_ = false;
};

class KeepAliveStream final : public StreamHandler {
 public:
  KeepAliveStream(Services& services, const CallPtr& call)
      : call_{call}, keep_alives_{new KeepAlives{services, call}} {
    keep_alives_->start();
  }

  void on_message(std::string_view message) override {
    etcdserverpb::LeaseKeepAliveRequest request;
    if (parse_or_fail_stream(message, *call_, request)) keep_alives_->add(LeaseId{request.id()});
  }
  void on_half_close() override { keep_alives_->half_close(); }

 private:
  CallPtr call_;
  boost::intrusive_ptr<KeepAlives> keep_alives_;
};

}  // namespace

std::unique_ptr<StreamHandler> open_lease_keep_alive(Services& services, const CallPtr& call) {
  return std::make_unique<KeepAliveStream>(services, call);
}

}  // namespace quorate::v3
