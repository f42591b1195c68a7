#include "server/v3/services/lease_service.h"

#include <utility>

#include "common/wire.h"
#include "server/auth/errors.h"
#include "server/v3/large/long_text.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

using replica::Applied;
using replica::Command;

void send_time_to_live(const Services& services, Call& call,
                       const etcdserverpb::LeaseTimeToLiveRequest& request,
                       const replica::LeaseView& lease) {
  etcdserverpb::LeaseTimeToLiveResponse response;
  fill_header(services.header(), *response.mutable_header());
  response.set_id(request.id());
  response.set_ttl(lease.remaining.value_or(-1));
  response.set_grantedttl(lease.granted);
  Reply reply{response};
  if (request.keys()) {
    lease.visit_keys([&reply](std::string_view key) {
      wire::append_bytes(etcdserverpb::LeaseTimeToLiveResponse::kKeysFieldNumber, key,
                         reply.tail());
    });
  }
  call.send(std::move(reply));
}

std::string encode_leases(lease::LeaseEnds leases) {
  etcdserverpb::LeaseLeasesResponse response;
  for (const LeaseId id : lease::ids_by_end(std::move(leases))) {
    response.add_leases()->set_id(id.value());
  }
  return response.SerializeAsString();
}

void send_leases(Services& services, const CallPtr& call) {
  if (!call->is_open()) return;
  lease::LeaseEnds leases = services.replica.state().leases().ends();
  const std::size_t bytes = leases.size() * sizeof(lease::LeaseEnds::value_type);
  build_text(
      services, bytes,
      [leases = std::move(leases)]() mutable { return encode_leases(std::move(leases)); },
      [call, header = services.header()](Result<std::string> encoded) {
        Reply reply;
        append_header(header, reply.tail());
        if (!encoded->empty()) reply.add_chunk(*std::move(encoded));
        call->send(std::move(reply));
      });
}

void respond_with_time_to_live(Services& services, const CallPtr& call,
                               const etcdserverpb::LeaseTimeToLiveRequest& request) {
  const LeaseId id{request.id()};
  using Shows = auth::Authorizer::Shows;
  const Status permitted = check_caller(services, *call, [&](const auto& may, const auto& who) {
    return may.lease_time_to_live(who, id, Shows{request.keys()});
  });
  if (!permitted) return call->fail(permitted.error());
  services.leader_gate.enter(call, [&services, call, request, id] {
    services.replica.leases().look_up(id,
                                      [&services, call, request](Result<replica::LeaseView> lease) {
                                        services.leave_leader_gate(lease);
                                        if (!lease) return call->fail(lease.error());
                                        send_time_to_live(services, *call, request, *lease);
                                      });
  });
}

// The user that a certificate names may be newer than this member's state, so a denial counts only
// after a read index.
template <class Request>
void propose_if_permitted(Services& services, const CallPtr& call, auth::Action action,
                          std::string_view message,
                          void (*go_on)(Services&, const CallPtr&, Request)) {
  Request request;
  if (!parse_or_fail(message, *call, request)) return;
  const Status permitted = check_caller(
      services, *call, [&](const auto& may, const auto& who) { return may.may(who, action); });
  if (permitted) return go_on(services, call, std::move(request));
  if (permitted.error() != etcd_error::kPermissionDenied()) return call->fail(permitted.error());
  services.replica.reads().confirm([&services, call, action, request, go_on](Status status) {
    if (!status) return call->fail(status.error());
    if (call->is_open() && permit(services, *call, action)) go_on(services, call, request);
  });
}

void propose_grant(Services& services, const CallPtr& call,
                   etcdserverpb::LeaseGrantRequest request) {
  if (request.id() == 0) request.set_id(services.replica.leases().unused_id().value());
  const std::string wire = request.SerializeAsString();
  propose(services, call, std::move(request), wire,
          [&services, call](const Command&, Result<Applied> applied) {
            if (!applied) return call->fail(applied.error());
            const auto& granted = std::get<lease::Record>(applied->outcome);
            etcdserverpb::LeaseGrantResponse response;
            fill_header(services.header_at(applied->revision), *response.mutable_header());
            response.set_id(granted.id.value());
            response.set_ttl(granted.ttl);
            call->send(Reply{response});
          });
}

void propose_revocation(Services& services, const CallPtr& call,
                        etcdserverpb::LeaseRevokeRequest request) {
  const std::string wire = request.SerializeAsString();
  propose(services, call, std::move(request), wire,
          [&services, call](const Command&, Result<Applied> applied) {
            if (!applied) return call->fail(applied.error());
            etcdserverpb::LeaseRevokeResponse response;
            fill_header(services.header_at(applied->revision), *response.mutable_header());
            call->send(Reply{response});
          });
}

}  // namespace

void lease_grant(Services& services, const CallPtr& call, std::string_view message) {
  propose_if_permitted(services, call, auth::Action::grant_lease, message, propose_grant);
}

void lease_revoke(Services& services, const CallPtr& call, std::string_view message) {
  propose_if_permitted(services, call, auth::Action::revoke_lease, message, propose_revocation);
}

void lease_time_to_live(Services& services, const CallPtr& call, std::string_view message) {
  etcdserverpb::LeaseTimeToLiveRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  services.replica.reads().confirm([&services, call, request](Status status) {
    if (!status) return call->fail(status.error());
    respond_with_time_to_live(services, call, request);
  });
}

void lease_leases(Services& services, const CallPtr& call, std::string_view message) {
  etcdserverpb::LeaseLeasesRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  services.replica.reads().confirm([&services, call](Status status) {
    if (!status) return call->fail(status.error());
    const Status permitted = check_caller(
        services, *call, [](const auto& may, const auto& who) { return may.lease_list(who); });
    if (!permitted) return call->fail(permitted.error());
    send_leases(services, call);
  });
}

}  // namespace quorate::v3
