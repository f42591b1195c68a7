// What an operator sees of elections: who stood, who voted for whom or why not, and who leads. The
// words are etcd's, for people and tools that search logs for them.
#pragma once

#include <string_view>

#include "common/log/log.h"
#include "server/raft/node.h"

namespace quorate::replica {

// Thread: main.
class ElectionLog {
 public:
  // `node` outlives it.
  ElectionLog(const raft::Node& node, Log log) : node_{node}, log_{std::move(log)} {}

  // The node has taken this message.
  void heard(const raft::Message& message);
  // The node has another role or another leader.
  void changed();

 private:
  void told_to_stand(const raft::Message& message) const;
  void was_asked(const raft::Message& request);
  void say_role() const;
  void say_leader() const;

  const raft::Node& node_;
  Log log_;
  raft::SoftState before_;  // as it was last told
  Term term_before_;
  // The refusal that was last told: a member that is cut off asks again with each election timeout.
  MemberId refused_;
  std::string_view refused_for_;
};

}  // namespace quorate::replica
