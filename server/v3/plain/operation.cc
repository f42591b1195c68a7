#include "server/v3/plain/operation.h"

#include <utility>
#include <vector>

#include "common/ensure.h"
#include "server/auth/errors.h"
#include "server/metrics/grpc_metrics.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/dispatch.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3::plain {

// Passes the response of a unary method to the operation. The operation lives while this is open.
class Operation::UnaryStep final : public GatewayCall {
 public:
  UnaryStep(Operation& operation, const Route& route, Callback<void(std::string)> done)
      : GatewayCall{operation.services(), route, operation.response_.exchange(), operation.caller_},
        operation_{operation},
        counters_{route.counters},
        done_{std::move(done)} {}

  void send(Reply reply) override {
    if (!is_open()) return;
    const std::size_t bytes = reply.size();
    count_sent(bytes);
    counters_.msg_sent->add();
    const auto pass_on = [this](std::string message) {
      conclude(no_error(), [&] { done_(std::move(message)); });
    };
    // Joining the chunks only copies them, so one value is not worth another thread.
    if (bytes < kJoinedAtOnceBytes) return pass_on(reply.take_message());
    convert(
        bytes, [reply = std::move(reply)]() mutable { return reply.take_message(); }, pass_on);
  }
  void fail(const Error& error) override {
    if (!is_open()) return;
    if (audit != nullptr && operation_.restarts_after(error)) audit->will_be_repeated();
    conclude(error, [&] { operation_.fail(error); });
  }
  void send_frames(std::vector<std::string> /*chunks*/, std::size_t /*messages*/) override {}
  void finish() override {}

 private:
  static constexpr std::size_t kJoinedAtOnceBytes = std::size_t{8} << 20;

  template <class GoOn>
  void conclude(const Error& end, GoOn go_on) {
    const CallPtr self{this};
    const net::ResponderPtr operation{&operation_};
    close(end);
    operation_.call_ = nullptr;
    go_on();
  }

  Operation& operation_;
  const metrics::GrpcMethod& counters_;
  Callback<void(std::string)> done_;
};

Operation::Operation(Accepted&& accepted)
    : request_{std::move(accepted.request)},
      response_{std::move(accepted.response)},
      caller_{call_context_of(accepted.head)},
      context_{accepted.context},
      basic_{basic_login_of(*accepted.head.headers)} {
  if (accepted.head.version == net::HttpVersion::http2) {
    declared_length_ = accepted.head.headers->find("content-length");
  }
  limit_body_time();
}

void Operation::limit_body_time() {
  const net::Holder& holder = response_.exchange()->holder();
  const std::size_t mark = holder.upload_mark();
  response_.exchange()->timers().arm(body_deadline_, context_.body_timeout, [this, &holder, mark] {
    if (!body_problem_ && holder.has_uploaded_since(mark)) return limit_body_time();
    const net::ResponderPtr self{this};
    drop_body();
    response_.refuse(body_problem_.value_or(
        Problem{408, "the body did not arrive within the server's --client-body-timeout"}));
  });
}

Operation::~Operation() {
  release();
}

// ---- The request

bool Operation::is_waited_for() const {
  return !response_.is_begun() && response_.exchange()->is_open();
}

void Operation::on_body(std::string_view bytes) {
  if (!is_waited_for() || body_problem_ || bytes.empty()) return;
  if (request_.action != Action::put && request_.action != Action::decode_body) {
    return refuse_body({400, "only PUT takes a body; put parameters in the URL"});
  }
  if (body_.size() + bytes.size() > context_.message_bytes_max) {
    return refuse_body(problem_of(etcd_error::kRequestTooLarge()));
  }
  body_ += bytes;
  input_.set(response_.exchange()->holder(), body_.size());
}

void Operation::refuse_body(const Problem& problem) {
  const net::ResponderPtr self{this};
  drop_body();
  body_problem_ = problem;
  if (response_.may_precede_body_end()) response_.refuse(problem);
}

void Operation::on_end() {
  const net::ResponderPtr self{this};
  body_deadline_.disarm();
  if (!is_waited_for()) return;
  if (body_problem_) return response_.refuse(*body_problem_);
  if (!declared_length_.empty() && declared_length_ != std::to_string(body_.size())) {
    return response_.refuse({400, "the body's length differs from Content-Length"});
  }
  if (services().phase == Phase::starting) return report(still_starting());
  log_in();
}

void Operation::on_writable() {
  if (const auto call = call_; call != nullptr) call->writable();
}

void Operation::on_abandoned() {
  if (const auto call = call_; call != nullptr) call->withdraw_proposal();
}

void Operation::on_cancelled() {
  release();
}

// An upload that waits needs its user's precedence before the body has arrived.
void Operation::on_held(bool is_held) {
  is_held ? body_deadline_.disarm() : limit_body_time();
  net::Holder& holder = response_.exchange()->holder();
  if (!is_held || !basic_ || holder.is_authenticated()) return;
  check_password(services(), *basic_,
                 [holder = net::HolderPtr{&holder}](const Result<auth::Identity>& who) {
                   if (who && !who->is_nobody()) holder->set_authenticated(who->username);
                 });
}

void Operation::release() {
  body_deadline_.disarm();
  if (call_ != nullptr) std::exchange(call_, nullptr)->gone();
  drop_body();
}

void Operation::drop_body() {
  input_.clear();
  std::string{}.swap(body_);
}

// ---- Login

void Operation::log_in() {
  if (!basic_) return start();
  check_password(services(), *basic_,
                 [self = boost::intrusive_ptr<Operation>{this}](Result<auth::Identity> who) {
                   if (!who && who.error() == etcd_error::kWrongPassword())
                     self->count_wrong_password();
                   if (!self->is_waited_for()) return;
                   if (!who) return self->report(who.error());
                   if (!who->is_nobody()) {
                     self->response_.exchange()->holder().set_authenticated(who->username);
                   }
                   self->caller_.password_user = *std::move(who);
                   self->start();
                 });
}

// The logs and the metrics show it like a failed Authenticate.
void Operation::count_wrong_password() const {
  // A name that no user has may be a password or a token in the wrong place.
  if (services().replica.access().store().find_user(basic_->name) != nullptr) {
    services().log.info("invalid password", {{"user-name", basic_->name}});
  }
  const metrics::GrpcMethod& counters = route_of("/auth/authenticate").counters;
  counters.started->add();
  counters.msg_received->add();
  counters.handled(etcd_error::kWrongPassword().code);
  if (services().auditor == nullptr) return;
  services().auditor->refused(caller_, {.operation = "login",
                                        .user = basic_->name,
                                        .key = request_.key,
                                        .error = etcd_error::kWrongPassword().message});
}

// ---- Calls

const Route& Operation::route_of(std::string_view path) const {
  const Route* const route = context_.methods.find_http(path);
  ENSURE(route != nullptr);
  return *route;
}

void Operation::call(std::string_view path, std::string_view message,
                     Callback<void(std::string)> done) {
  const Route& route = route_of(path);
  call_ = new UnaryStep{*this, route, std::move(done)};
  dispatch(route.method, services(), CallPtr{call_}, message);
}

// Users or roles have changed since the login, or authentication was enabled. The call had no
// effect, and this member knows the change by now. A signed token stays out of date.
bool Operation::is_outdated_login(const Error& error) const {
  const bool is_unchecked = basic_ && caller_.password_user.is_nobody();
  return error == etcd_error::kOldAuthRevision() ||
         (is_unchecked && error == etcd_error::kUserEmpty());
}

bool Operation::restarts_after(const Error& error) const {
  constexpr int kRestartsMax = 4;
  return restarts_ < kRestartsMax && is_outdated_login(error);
}

void Operation::fail(const Error& error) {
  if (restarts_after(error)) {
    ++restarts_;
    return log_in();
  }
  report(is_outdated_login(error) && !caller_.token.empty() ? etcd_error::kInvalidToken() : error);
}

net::ResponderPtr open_operation(Accepted&& accepted) {
  switch (accepted.request.action) {
    case Action::read:
      return open_key_read(std::move(accepted));
    case Action::list:
      return open_listing(std::move(accepted));
    case Action::watch:
      return open_event_stream(std::move(accepted));
    case Action::decode_body:
      return open_body_decoding(std::move(accepted));
    case Action::snapshot:
      return open_snapshot_download(std::move(accepted));
    case Action::put:
    case Action::remove:
      break;
  }
  if (accepted.request.is_refresh) return open_refresh(std::move(accepted));
  return open_write(std::move(accepted));
}

}  // namespace quorate::v3::plain
