#include "server/v3/rpc/dispatch.h"

#include <memory>
#include <string>

#include "common/etcd_error.h"
#include "common/wire.h"
#include "proto/inspect.pb.h"
#include "proto/rpc.pb.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

bool has_flag(std::string_view message, std::uint32_t number) {
  wire::Reader reader{message};
  bool found = false;
  while (const auto field = reader.next()) {
    if (field->number == number) found = field->value != 0;
  }
  return found;
}

bool is_for_learners(const Method& method, std::string_view message) {
  if (method.service == "etcdserverpb.Maintenance") {
    return method.name == "Status" || method.name == "Snapshot";
  }
  if (method.service == kInspectService) {
    return method.name == "Overview" || method.name == "Activity" ||
           (method.name == "List" &&
            has_flag(message, quoratepb::ListRequest::kSerializableFieldNumber));
  }
  return method.service == "etcdserverpb.KV" && method.name == "Range" &&
         has_flag(message, etcdserverpb::RangeRequest::kSerializableFieldNumber);
}

// A learner refuses nearly all calls, because it may be far behind. Clients then try another
// member. A read replica serves them as a follower does: a leader, also one of etcd, takes
// proposals and ReadIndex from any member, and only the voters confirm them. `message` is the
// request, or empty for a bidirectional stream.
Status check_learner(const Services& services, const Method& method, const CallContext& context,
                     std::string_view message) {
  if (!services.refuses_as_learner() || is_for_learners(method, message)) return {};
  // etcd's client tries another member only if it gets the code that its own version expects. Its
  // watches and keep-alives try another member after Unavailable in every version.
  const bool expects_new_code =
      context.version == ClientVersion::since_3_6 && method.kind != MethodKind::bidi_stream;
  return Error{expects_new_code ? Code::failed_precondition : Code::unavailable,
               etcd_error::kNotForLearner.text()};
}

}  // namespace

Status admit(const Method& method, const Services& services, Call& call, std::string_view message) {
  if (services.auditor != nullptr && call.is_open()) {
    call.audit = services.auditor->begin(method, call, message);
  }
  if (method.kind == MethodKind::bidi_stream) name_client(services, call);
  if (services.is_stopped) return etcd_error::kStopped();
  const CallContext& context = call.context();
  if (Status served = check_learner(services, method, context, message); !served) return served;
  if (context.version == ClientVersion::invalid) {
    return Error{Code::invalid_argument, "etcdserver: invalid client api version"};
  }
  // A change of the leader takes a moment, and the call waits for its end.
  if (context.needs_leader && !services.has_leader() && !services.replica.node().expects_leader()) {
    return etcd_error::kNoLeader();
  }
  if (services.phase != Phase::starting) return {};
  const bool may_close = services.has_root_password && !services.replica.access().is_on();
  return is_overview(method) && !may_close ? Status{} : still_starting();
}

void dispatch(const Method& method, Services& services, const CallPtr& call,
              std::string_view message) {
  if (const Status served = admit(method, services, *call, message); !served) {
    return call->fail(served.error());
  }
  if (method.kind == MethodKind::unary) {
    services.lasting.add_unary(*call);
    call->stats = std::make_unique<RequestStats>(services, method, message);
  }
  count_request(services, method, *call, message);
  if (knows_caller(services, *call)) return method.handle(services, call, message);
  // Only a leader could tell this member of the token.
  if (is_overview(method) && !services.has_leader()) return call->fail(etcd_error::kNoLeader());
  services.replica.reads().confirm(
      [&method, &services, call, message = std::string{message}](Status status) {
        if (!status) return call->fail(status.error());
        if (call->is_open()) method.handle(services, call, message);
      });
}

}  // namespace quorate::v3
