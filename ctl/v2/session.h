// Connects to a cluster as a command's flags, context and environment variables specify.
#pragma once

#include <memory>
#include <string>

#include "ctl/v2/cluster.h"
#include "ctl/v2/command.h"

namespace quorate::ctl::v2 {

// The flags that stand before the command's name.
[[nodiscard]] const Flags& global_flags();

class Sources;

// Thread: the thread of the command.
class Session {
 public:
  // Prompts for a missing password. Then, unless --no-sync is given, fetches the member list and
  // uses the members' client URLs as the endpoints.
  static Outcome<std::unique_ptr<Session>> open(const Request& request);
  // Like open(), but does not fetch the member list.
  static Outcome<std::unique_ptr<Session>> open_as_given(const Request& request);

  [[nodiscard]] EventLoop& loop() { return loop_; }
  [[nodiscard]] Cluster& cluster() { return cluster_; }
  // The deadline for a request that begins now.
  [[nodiscard]] Cluster::Instant until() const;

 private:
  Session(const Request& request, const Sources& sources, client::Credentials credentials);
  Outcome<> discover(const Request& request, const Sources& sources);
  Outcome<> synchronise(const Request& request);

  EventLoop loop_;
  Cluster cluster_;
  const std::chrono::nanoseconds total_timeout_;
};

// The failure for a request that got no response: "Error:  TEXT", then each endpoint's error.
[[nodiscard]] Failure failure_of(int status, const CallError& error);

}  // namespace quorate::ctl::v2
