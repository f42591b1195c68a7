// All of the Election service but Observe; see election_observe.cc.
#include "server/v3/services/concurrency/election_service.h"

#include <memory>
#include <utility>

#include "common/etcd_error.h"
#include "proto/v3election.pb.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/services/check.h"
#include "server/v3/services/concurrency/lock_call.h"
#include "server/v3/services/concurrency/queue_requests.h"

namespace quorate::v3 {
namespace {

using concurrency::Place;

Error no_election_leader() {
  return {Code::unknown, "election: no leader"};
}
Error not_leader() {
  return {Code::unknown, "election: not leader"};
}
Error missing_leader_key() {
  return {Code::unknown, "\"leader\" field must be provided"};
}
Error no_leader_key() {
  return {Code::unknown, etcd_error::kKeyNotProvided.text()};
}

void respond_to_campaign(Services& services, Call& call, const concurrency::LockCall& lock_call,
                         const concurrency::Won& won) {
  v3electionpb::CampaignResponse response;
  fill_header(services.header_at(won.revision), *response.mutable_header());
  auto& leader = *response.mutable_leader();
  leader.set_name(lock_call.name);
  leader.set_key(won.place.key);
  leader.set_rev(won.place.created.value());
  leader.set_lease(won.lease.value());
  call.send(Reply{response});
}

Place place_of(const v3electionpb::LeaderKey& leader) {
  return {leader.key(), Revision{leader.rev()}};
}

// Puts a new value under the leader's key, if the key still has the same create revision.
void proclaim(Services& services, const CallPtr& call, const auth::Identity& who,
              const v3electionpb::ProclaimRequest& request, LeaseId lease) {
  if (!call->is_open()) return;
  etcdserverpb::TxnRequest txn = if_still_there(place_of(request.leader()));
  auto& put = *txn.add_success()->mutable_request_put();
  put.set_key(request.leader().key());
  put.set_value(request.value());
  put.set_lease(lease.value());
  propose_txn(services.replica, *call, who, std::move(txn),
              [&services, call](const Result<replica::Applied>& applied) {
                if (!applied) return call->fail(as_client_error(applied.error()));
                if (!std::get<mvcc::TxnOutcome>(applied->outcome).succeeded) {
                  return call->fail(not_leader());
                }
                v3electionpb::ProclaimResponse response;
                fill_header(services.header_at(applied->revision), *response.mutable_header());
                call->send(Reply{response});
              });
  call->own_last_proposal(services.replica);
}

void find_leader(Services& services, const CallPtr& call, const std::string& name) {
  fetch_oldest(services.replica, name, [&services, call](Result<Oldest> oldest) {
    if (!oldest) return call->fail(as_client_error(oldest.error()));
    if (!oldest->row) return call->fail(no_election_leader());
    call->send(leader_reply(services, *oldest->row, oldest->revision));
  });
}

}  // namespace

Reply leader_reply(const Services& services, const mvcc::Row& row, Revision revision) {
  Reply reply;
  append_header(services.header_at(revision), reply.tail());
  append_key_value(v3electionpb::LeaderResponse::kKvFieldNumber, row, Values::with, reply.tail());
  return reply;
}

void election_campaign(Services& services, const CallPtr& call, std::string_view message) {
  v3electionpb::CampaignRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  start_lock_call(services, call,
                  {concurrency::LockKind::leadership, request.name(), LeaseId{request.lease()},
                   request.value()},
                  respond_to_campaign);
}

void election_proclaim(Services& services, const CallPtr& call, std::string_view message) {
  v3electionpb::ProclaimRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (!request.has_leader()) return call->fail(missing_leader_key());
  if (request.leader().key().empty()) return call->fail(no_leader_key());
  const auto who = caller_of(services, *call);
  if (!who) return call->fail(as_client_error(who.error()));
  const LeaseId lease{request.leader().lease()};
  if (lease != LeaseId{}) return proclaim(services, call, *who, request, lease);
  const Status may_grant = check_caller(services, *call, [](const auto& may, const auto& user) {
    return may.may(user, auth::Action::grant_lease);
  });
  if (!may_grant) return call->fail(as_client_error(may_grant.error()));
  grant_session(services.replica, *call, *who,
                [&services, call, who = *who, request](Result<LeaseId> granted) {
                  if (!granted) return call->fail(as_client_error(granted.error()));
                  proclaim(services, call, who, request, *granted);
                });
  call->own_last_proposal(services.replica);
}

void election_leader(Services& services, const CallPtr& call, std::string_view message) {
  v3electionpb::LeaderRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  services.replica.reads().confirm([&services, call, name = request.name()](Status status) {
    if (status) status = check_caller(services, *call, may_follow(name));
    if (!status) return call->fail(as_client_error(status.error()));
    find_leader(services, call, name);
  });
}

void election_resign(Services& services, const CallPtr& call, std::string_view message) {
  v3electionpb::ResignRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (!request.has_leader()) return call->fail(missing_leader_key());
  if (request.leader().key().empty()) return call->fail(no_leader_key());
  const auto who = caller_of(services, *call);
  if (!who) return call->fail(as_client_error(who.error()));
  const replica::TxnPtr txn =
      std::make_shared<const etcdserverpb::TxnRequest>(withdrawal(place_of(request.leader())));
  propose(services, call, txn, txn->SerializeAsString(),
          [&services, call](const replica::Command&, const Result<replica::Applied>& applied) {
            if (!applied) return call->fail(as_client_error(applied.error()));
            v3electionpb::ResignResponse response;
            fill_header(services.header_at(applied->revision), *response.mutable_header());
            call->send(Reply{response});
          });
}

}  // namespace quorate::v3
