// A cluster reached as the flags and variables of a command say.
#pragma once

#include <memory>
#include <string>

#include "ctl/v2/cluster.h"
#include "ctl/v2/command.h"

namespace quorate::ctl::v2 {

// The flags that stand before the command's name.
[[nodiscard]] const Flags& global_flags();

// Thread: the thread of the command.
class Session {
 public:
  // Asks for a missing password, then asks the cluster for its members and goes on with their
  // addresses, unless --no-sync says otherwise.
  static Outcome<std::unique_ptr<Session>> open(const Request& request);
  // Stays with the endpoints that were given.
  static Outcome<std::unique_ptr<Session>> open_as_given(const Request& request);

  [[nodiscard]] EventLoop& loop() { return loop_; }
  [[nodiscard]] Cluster& cluster() { return cluster_; }
  // When a request that begins now has taken too long.
  [[nodiscard]] Cluster::Instant until() const;

 private:
  Session(const Request& request, ClusterSettings settings);
  Outcome<> discover(const Request& request);
  Outcome<> synchronise(const Request& request);

  EventLoop loop_;
  Cluster cluster_;
  const std::chrono::nanoseconds total_timeout_;
};

// How a command fails whose request had no answer: "Error:  TEXT", then each endpoint's trouble.
[[nodiscard]] Failure failure_of(int status, const Trouble& trouble);

}  // namespace quorate::ctl::v2
