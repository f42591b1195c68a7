// Spreads calls over the members as etcd's Go client does: round robin over the connections that
// are ready. It dials a lost connection again with gRPC's backoff (doc/connection-backoff.md).
#pragma once

#include <cstddef>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "common/rng.h"
#include "tests/bench/load/loop.h"

namespace quorate::bench {

// The number of connections that reaches each member of the largest cluster.
inline constexpr std::size_t kMembersMax = 3;

class Balancer {
 public:
  // The connections go to the entries of `endpoints` in turn, beginning with number `first`.
  Balancer(Loop& loop, const std::string& endpoints, Listener& listener, std::size_t connections,
           std::size_t first = 0);

  // True if all connections are ready.
  [[nodiscard]] bool is_ready() const;
  // Returns null if no connection is ready.
  [[nodiscard]] Pipe* next();
  // Replaces lost connections, and never blocks. Call it often, but not from a Listener.
  void redial();

 private:
  struct Connection {
    std::string endpoint;
    Pipe* pipe = nullptr;
    std::future<std::unique_ptr<Pipe>> dial{};
    Steady::time_point next_dial{};
    double backoff_seconds = 0;  // 0 until the first dial after a loss
  };

  void redial(Connection& connection);

  Loop& loop_;
  Listener& listener_;
  std::vector<Connection> connections_;
  std::size_t turn_ = 0;
  Rng rng_{random_seed()};
};

}  // namespace quorate::bench
