#include "server/v3/rpc/dispatch.h"

#include <memory>
#include <string>

#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/learner.h"
#include "server/v3/services/inspect/inspect_service.h"
#include "server/v3/services/inspect/inspection.h"

namespace quorate::v3 {

Status admit(const Method& method, const Services& services, const Call& call,
             std::string_view message) {
  const CallContext& context = call.context();
  if (Status served = check_learner(services, method, context, message); !served) return served;
  if (context.version == ClientVersion::invalid) {
    return Error{Code::invalid_argument, "etcdserver: invalid client api version"};
  }
  // A change of the leader takes a moment, and the call waits for its end.
  if (context.needs_leader && !services.has_leader() && !services.replica.node().expects_leader()) {
    return replica::no_leader();
  }
  if (services.phase == Phase::starting && !is_overview(method)) return still_starting();
  return {};
}

void dispatch(const Method& method, Services& services, const CallPtr& call,
              std::string_view message) {
  if (const Status served = admit(method, services, *call, message); !served) {
    return call->fail(served.error());
  }
  if (method.kind == MethodKind::unary) {
    call->stats = std::make_unique<RequestStats>(services, method, message);
  }
  if (services.inspection != nullptr && services.inspection->activity) {
    count_activity(services, method, *call, message);
  }
  if (knows_caller(services, *call)) return method.handle(services, call, message);
  // Only a leader could tell this member of the token.
  if (is_overview(method) && !services.has_leader()) return call->fail(replica::no_leader());
  services.replica.reads().confirm(
      [&method, &services, call, message = std::string{message}](Status status) {
        if (!status) return call->fail(status.error());
        if (call->is_open()) method.handle(services, call, message);
      });
}

}  // namespace quorate::v3
