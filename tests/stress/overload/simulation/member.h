// A member without a store: the real budget, gate and account, under requests that only take
// memory.
//
//   PUT /             an upload, which is committed a little later
//   GET /list?N       N bytes, whose number is known only as they are read
//   GET /snapshot?N   N bytes, as fast as the client reads
//   GET /events?N     a watch that gets N bytes ten times a second, up to its backlog
//   POST /watch       keeps its body without passing the gate, and never responds
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <set>

#include "server/http/response_budget.h"
#include "server/http/write_gate.h"

namespace quorate::overload {

inline constexpr std::size_t kMiB = std::size_t{1} << 20;
inline constexpr std::chrono::seconds kWaitTimeout{60};

class Member final : public net::Application {
 public:
  explicit Member(std::size_t memory);

  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;
  const std::shared_ptr<net::Account>& account() override { return budget_.account(); }
  // Returns what the process would take. The account has no say in that figure.
  std::size_t tick(std::size_t connections);

 private:
  class Request;

  net::TimerWheel timers_;
  http::ResponseBudget budget_;
  http::WriteGate gate_;
  std::set<const Request*> transfers_;
};

}  // namespace quorate::overload
