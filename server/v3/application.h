// Routes each request on the client port to gRPC, the JSON gateway, or a plain HTTP handler.
#pragma once

#include <memory>
#include <utility>

#include "server/http/policy.h"
#include "server/http/write_gate.h"
#include "server/net/http.h"
#include "server/net/websocket/websocket.h"
#include "server/v3/handlers/handlers.h"
#include "server/v3/held/early_requests.h"
#include "server/v3/rpc/grpc_call.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {

// Thread: main. Outlives the connections.
class Application final : public net::Application {
 public:
  Application(const GrpcContext& context, http::Policy policy, HandlerSources handlers)
      : context_{context}, policy_{std::move(policy)}, handlers_{std::move(handlers)} {}

  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;
  [[nodiscard]] std::unique_ptr<net::Application> make_shortcut(
      const net::Shortcut& place) override;
  [[nodiscard]] const std::shared_ptr<net::Account>& account() override {
    return context_.services.budget.account();
  }
  [[nodiscard]] const HandlerSources& handlers() const { return handlers_; }
  // Opens the waiting requests. Call when the member is ready, or stops before it became ready.
  void release_early_requests() { early_.release(); }

 private:
  [[nodiscard]] http::WriteGate::Limits gate_limits() const;
  [[nodiscard]] bool must_wait(const net::RequestHead& head) const;
  net::ResponderPtr open_now(const net::RequestHead& head, net::ExchangePtr exchange);
  net::ResponderPtr route(const net::RequestHead& head, net::ExchangePtr exchange);
  net::ResponderPtr open_http(const net::RequestHead& head, net::ExchangePtr exchange);

  GrpcContext context_;
  http::Policy policy_;
  HandlerSources handlers_;
  net::Websockets websockets_;
  http::WriteGate write_gate_{gate_limits(), *context_.services.budget.account(),
                              context_.services.budget.timers()};
  EarlyRequests early_{[this](const net::RequestHead& head, net::ExchangePtr exchange) {
    return open_now(head, std::move(exchange));
  }};
};

}  // namespace quorate::v3
