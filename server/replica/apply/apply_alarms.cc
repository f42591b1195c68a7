// Alarms as replicated state, and the requests that they block.
#include <utility>

#include "common/text/hex.h"
#include "common/version.h"
#include "server/replica/apply/space.h"
#include "server/replica/apply/state_machine.h"
#include "server/replica/base/errors.h"

namespace quorate::replica {

Status StateMachine::check_alarms(const Request& request) const {
  if (alarms_.is_raised(etcdserverpb::CORRUPT) && is_blocked_by_corrupt_alarm(request))
    return etcd_error::kCorruptCluster();
  if (!alarms_.is_raised(etcdserverpb::NOSPACE)) return {};
  // Since 3.6.14, etcd also counts the puts in nested transactions.
  const bool counts_nested = minor_of(cluster_version_) >= 6;
  if (needs_space(request) || (counts_nested && space_cost(request) > 0))
    return etcd_error::kNoSpace();
  return {};
}

// The outcome lists the alarms that the request found, raised or cleared.
Result<Applied> StateMachine::run(const Work& /*work*/, const etcdserverpb::AlarmRequest& request) {
  using etcdserverpb::AlarmRequest;
  const Alarm alarm{request.alarm(), MemberId{request.memberid()}};
  switch (request.action()) {
    case AlarmRequest::GET:
      return applied(alarms_.list(alarm.type));
    case AlarmRequest::ACTIVATE:
      // etcd 3.4 stores even this alarm, which blocks nothing.
      if (alarm.type == etcdserverpb::NONE && minor_of(cluster_version_) != 4) break;
      if (!alarms_.has(alarm)) raise(alarm);
      return applied(std::vector{alarm});
    case AlarmRequest::DEACTIVATE:
      if (!alarms_.clear(alarm)) break;
      change_bucket(Bucket::alarm, stored_key(alarm), std::nullopt);
      log_.warn("alarm disarmed", {{"alarm", to_text(alarm)}});
      return applied(std::vector{alarm});
    default:  // an action of a later version: ignored
      break;
  }
  return applied(std::vector<Alarm>{});
}

void StateMachine::raise(const Alarm& alarm) {
  alarms_.raise(alarm);
  change_bucket(Bucket::alarm, stored_key(alarm), std::string{});
  log_.warn("alarm raised",
            {{"alarm", etcdserverpb::AlarmType_Name(alarm.type)}, {"from", to_hex(alarm.member)}});
}

}  // namespace quorate::replica
