#include "server/v2/body_call.h"

#include <utility>

#include "server/replica/propose/dialect.h"

namespace quorate::v2 {

void BodyCall::on_body(std::string_view bytes) {
  if (body_.is_too_large || bytes_max_ == 0 || !exchange_->is_open()) return;
  const std::size_t size = body_.bytes.size() + bytes.size();
  if (size > bytes_max_) {
    std::string{}.swap(body_.bytes);
    input_.clear();
    body_.is_too_large = true;
    return;
  }
  input_.set(exchange_->holder(), size);
  body_.bytes += bytes;
}

void BodyCall::on_end() {
  if (!exchange_->is_open()) return;
  serve(std::move(body_));
}

void BodyCall::on_abandoned() {
  is_abandoned_ = true;
  withdraw_proposal();
}

void BodyCall::on_cancelled() {
  if (AuditedExchange* const line = audit()) line->client_left();
  withdraw_proposal();
}

void BodyCall::propose(v2store::Command command, replica::V2Done done) {
  if (!exchange_->is_open()) return;
  const net::ResponderPtr self{this};
  const Status allowed = replica::may_propose_v2(context_.replica.state());
  if (!allowed) return done(allowed.error());
  context_.replica.proposer().propose(std::move(command), std::move(done));
  own_last_proposal();
}

void BodyCall::own_last_proposal() {
  // A refused proposal has already ended the call. last_proposed() may then belong to another call.
  if (!exchange_->is_open()) return;
  proposal_ = context_.replica.proposer().last_proposed();
  if (AuditedExchange* const line = audit()) line->set_proposed(proposal_);
}

void BodyCall::withdraw_proposal() {
  const net::ResponderPtr self{this};
  if (proposal_ != RequestId{}) context_.replica.proposer().withdraw(std::exchange(proposal_, {}));
}

}  // namespace quorate::v2
