#include "server/v3/services/concurrency/lock_service.h"

#include <utility>

#include "proto/v3lock.pb.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/services/check.h"
#include "server/v3/services/concurrency/lock_call.h"

namespace quorate::v3 {
namespace {

void respond_to_lock(Services& services, Call& call, const concurrency::LockCall& /*lock_call*/,
                     const concurrency::Won& won) {
  v3lockpb::LockResponse response;
  fill_header(services.header_at(won.revision), *response.mutable_header());
  response.set_key(won.place.key);
  call.send(Reply{response});
}

}  // namespace

void lock_lock(Services& services, const CallPtr& call, std::string_view message) {
  v3lockpb::LockRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  start_lock_call(services, call,
                  {concurrency::LockKind::lock, request.name(), LeaseId{request.lease()}, {}},
                  respond_to_lock);
}

void lock_unlock(Services& services, const CallPtr& call, std::string_view message) {
  v3lockpb::UnlockRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  etcdserverpb::DeleteRangeRequest deletion;
  deletion.set_key(request.key());
  if (const Status status = check(deletion); !status) {
    return call->fail(as_client_error(status.error()));
  }
  const auto who = caller_of(services, *call);
  if (!who) return call->fail(as_client_error(who.error()));
  const std::string wire = deletion.SerializeAsString();
  propose(services, call, std::move(deletion), wire,
          [&services, call](const replica::Command&, Result<replica::Applied> applied) {
            if (!applied) return call->fail(as_client_error(applied.error()));
            v3lockpb::UnlockResponse response;
            fill_header(services.header_at(applied->revision), *response.mutable_header());
            call->send(Reply{response});
          });
}

}  // namespace quorate::v3
