// Gathers the evidence on the cluster's health (common/health.h) from the other members.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/health.h"
#include "common/sys/event_loop.h"
#include "server/peer/transport.h"
#include "server/replica/replica.h"
#include "server/v3/rpc/inspection.h"

namespace quorate {

// One poll serves all callers that come while it runs. Thread: main.
class HealthPoll {
 public:
  // The arguments must outlive this object. The loop must stop before this object is destroyed.
  HealthPoll(EventLoop& loop, peer::Transport& transport, const replica::Replica& replica)
      : transport_{transport}, replica_{replica}, deadline_{loop} {}

  void ask(v3::Inspection::Polled done);

  // The other voters, without a poll. A stream outlasts its link by up to five seconds, and only
  // the leader knows which voters lag.
  [[nodiscard]] std::vector<VoterLink> links_by_streams() const;

 private:
  struct Responses {
    bool has_position = false;
    bool is_behind = false;
    std::string readiness;
    std::string condition;
  };

  void ask_voter(MemberId voter);
  void ask_condition(MemberId member);
  void finish();

  peer::Transport& transport_;
  const replica::Replica& replica_;
  Timer deadline_;
  std::uint64_t round_ = 0;  // a response to an earlier round is dropped
  std::size_t pending_ = 0;
  std::map<MemberId, Responses> responses_;
  std::vector<v3::Inspection::Polled> waiting_;
};

}  // namespace quorate
