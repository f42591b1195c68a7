// A request that is served once its whole body has arrived. The body is charged to its connection
// until the call ends, because the parsed request may wait for a password check, the log or the
// client.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "server/net/http.h"
#include "server/v2/audited_exchange.h"
#include "server/v2/context.h"

namespace quorate::v2 {

class BodyCall : public net::Responder {
 public:
  void on_body(std::string_view bytes) final;
  void on_end() final;
  void on_abandoned() final;
  void on_cancelled() override;

 protected:
  // Keeps at most `bytes_max` of the body.
  BodyCall(Context& context, net::ExchangePtr exchange, std::size_t bytes_max)
      : context_{context}, exchange_{std::move(exchange)}, bytes_max_{bytes_max} {
    exchange_->limit_body_time();
  }

  struct Body {
    std::string bytes{};
    bool is_too_large = false;  // if true, `bytes` is empty
  };
  virtual void serve(Body body) = 0;
  // The proposal ends when the client goes. If it has gone already, `done` is dropped.
  void propose(v2store::Command command, replica::V2Done done);
  // Call right after proposing in another way: that proposal then ends with the client too.
  void own_last_proposal();

  // The client has probably gone: see net::Responder::on_abandoned().
  [[nodiscard]] bool is_abandoned() const { return is_abandoned_; }
  [[nodiscard]] Context& context() const { return context_; }
  [[nodiscard]] net::Exchange& exchange() const { return *exchange_; }
  // Null without an audit log.
  [[nodiscard]] AuditedExchange* audit() const { return AuditedExchange::of(context_, *exchange_); }

 private:
  void withdraw_proposal();

  Context& context_;
  net::ExchangePtr exchange_;
  std::size_t bytes_max_;
  Body body_;
  net::Charge input_{net::Use::input};
  RequestId proposal_;  // the latest
  bool is_abandoned_ = false;
};

}  // namespace quorate::v2
