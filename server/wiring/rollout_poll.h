// Gathers the evidence for /readyz?include=peers from the other voters
// (server/membership/rollout.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "common/log/log.h"
#include "common/sys/event_loop.h"
#include "server/membership/rollout.h"
#include "server/peer/transport.h"
#include "server/replica/replica.h"

namespace quorate {

// One poll serves all callers that come while it runs. Thread: main.
class RolloutPoll {
 public:
  // Gets the reason to hold the rollout, or an empty text.
  using Done = std::function<void(const std::string&)>;

  // The arguments must outlive this object. The loop must stop before this object is destroyed.
  RolloutPoll(EventLoop& loop, peer::Transport& transport, const replica::Replica& replica,
              const Log& log)
      : transport_{transport}, replica_{replica}, log_{log}, deadline_{loop} {}

  void ask(Done done);

 private:
  struct Responses {
    bool has_position = false;
    bool is_behind = false;
    std::string readiness;
  };

  void ask_voter(MemberId voter);
  [[nodiscard]] std::vector<membership::VoterLink> links() const;
  void finish();

  peer::Transport& transport_;
  const replica::Replica& replica_;
  const Log& log_;
  Timer deadline_;
  std::uint64_t round_ = 0;  // a response to an earlier round is dropped
  std::size_t pending_ = 0;
  std::map<MemberId, Responses> responses_;
  std::vector<Done> waiting_;
  std::string logged_reason_;
};

}  // namespace quorate
