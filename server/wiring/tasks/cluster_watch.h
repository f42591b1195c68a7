// Repeats the decision of the start (server/bootstrap/decision/decision.h) while the member runs,
// and describes the member to the other machines.
//
// A member with --join probes its addresses now and then. Any other member asks only if it has a
// reason: its flags differ from its data, or a member says that it was removed, or takes it for
// another member.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "server/bootstrap/decision/decision.h"
#include "server/bootstrap/probe/prober.h"
#include "server/bootstrap/probe/wait_log.h"
#include "server/bootstrap/probe/wire.h"
#include "server/replica/replica.h"
#include "server/runtime/runtime.h"

namespace quorate {

// Thread: main.
class ClusterWatch {
 public:
  // The runtime, the options and the replica must outlive the watch. `self` is the member at its
  // start. `removed` is called when the cluster has removed the member, and `refused` when the
  // member must exit for another reason.
  ClusterWatch(Runtime& runtime, bootstrap::Self self, const bootstrap::ProbeOptions& options,
               replica::Replica& replica, std::function<void()> removed,
               std::function<void()> refused);

  void start() { probe(); }
  // Calls `serve` once no probe is under way, and none has objected. Requires: the member could
  // serve clients.
  void when_cleared(std::function<void()> serve);
  // A member has told the transport that this one was removed.
  void rejected();
  // A member with these peer URLs has sent a message for another member ID.
  void misaddressed(const std::vector<Url>& sender_urls);
  void stop();

  [[nodiscard]] bootstrap::Report report() const;
  // Why the watch has called `refused`, if it has.
  [[nodiscard]] const std::optional<std::string>& refusal() const { return refusal_; }

 private:
  [[nodiscard]] bootstrap::Self self() const;
  void probe();
  void judge(const bootstrap::Probe& heard);
  void serve_if_due();

  Runtime& runtime_;
  bootstrap::Self self_;
  const bootstrap::ProbeOptions& options_;
  replica::Replica& replica_;
  std::function<void()> removed_;
  std::function<void()> refused_;
  std::function<void()> serve_;
  std::optional<bootstrap::Prober> prober_;
  Timer timer_;
  bootstrap::WaitLog reasons_;
  std::string last_reason_;
  std::optional<std::string> refusal_;
  bool is_cleared_ = false;  // since the start, and since the last rejection
  bool is_asking_ = false;
  bool is_stopped_ = false;
};

// Logs that the member was removed, in etcd's words.
void log_removal(const Log& log);

}  // namespace quorate
