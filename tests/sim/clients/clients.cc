#include "tests/sim/clients/clients.h"

#include <utility>

#include "server/replica/base/errors.h"
#include "tests/sim/clients/range_call.h"
#include "tests/sim/failure.h"

namespace quorate::sim {
namespace {

// True if, despite this error, the request may have taken effect or may still do so.
bool leaves_open(const Error& error) {
  return error.message == "etcdserver: request timed out" || error == etcd_error::kLeaderFailed() ||
         error.message == "etcdserver: server stopped";
}

}  // namespace

void Clients::ask(ReplicaMember& member) {
  const auto drawn = rng_.below(100);
  if (drawn < 35) return put(member, some_key());
  if (drawn < 50) return replace(member);
  if (drawn < 60) return remove(member);
  if (drawn < 62 && compacts_) return compact(member);
  if (drawn < 85) return read(member, Freshness::linearizable);
  read(member, drawn < 92 ? Freshness::serializable : Freshness::historic);
}

std::string Clients::some_key() {
  return "k" + std::to_string(rng_.below(8));
}

void Clients::demand(ReplicaMember& member) {
  put(member, "last", 0, [this](bool is_done) { is_served_ = is_served_ || is_done; });
}

// ---- Writes

void Clients::put(ReplicaMember& member, const std::string& key, std::int64_t lease, Done done) {
  etcdserverpb::PutRequest request;
  request.set_key(key);
  request.set_value(fresh_value());
  request.set_lease(lease);
  const std::string wire = request.SerializeAsString();
  replica::PutView view;
  claim(replica::parse_put(wire, view), "a put can be parsed");
  propose(member, view, wire, std::move(done));
}

// Compare and swap, against the newest committed value or revision.
void Clients::replace(ReplicaMember& member) {
  const auto state = model_.state_at(model_.revision());
  if (state.empty()) return put(member, some_key());
  const Model::Row& known = *state[rng_.below(state.size())];
  etcdserverpb::TxnRequest request;
  auto* compare = request.add_compare();
  compare->set_key(known.key);
  if (rng_.chance(1, 2)) {
    compare->set_target(etcdserverpb::Compare::VALUE);
    compare->set_value(known.value);
  } else {
    compare->set_target(etcdserverpb::Compare::MOD);
    compare->set_mod_revision(known.main);
  }
  auto* put = request.add_success()->mutable_request_put();
  put->set_key(known.key);
  put->set_value(fresh_value());
  auto* other = request.add_success()->mutable_request_put();
  other->set_key(known.key + "-copy");
  other->set_value(put->value());
  if (rng_.chance(1, 2)) {
    request.add_failure()->mutable_request_delete_range()->set_key(known.key + "-copy");
  }
  write(member, request);
}

void Clients::remove(ReplicaMember& member) {
  etcdserverpb::DeleteRangeRequest request;
  request.set_key(some_key());
  if (rng_.chance(1, 3)) request.set_range_end("k9");
  write(member, request);
}

void Clients::compact(ReplicaMember& member) {
  etcdserverpb::CompactionRequest request;
  request.set_revision(model_.revision() - rng_.between(-1, 30));
  write(member, request);
}

void Clients::propose(ReplicaMember& member, replica::Request request, const std::string& wire,
                      Done done) {
  member.turn([&] {
    const auto is_open = std::make_shared<bool>(true);
    member.replica().proposer().propose(
        std::move(request), wire,
        [this, &member, is_open, asked = known_, done = std::move(done)](
            const replica::Command& command, const Result<replica::Applied>& result) {
          member.show();
          *is_open = false;
          if (member.waits().ends(command.header.id) && result) count_("writes proposed again");
          judge(command, result, asked);
          if (done) done(result.has_value());
        });
    if (*is_open) member.waits().begins(member.replica().proposer().last_proposed());
    if (!rng_.chance(1, 10)) return;
    // This client has a short timeout.
    member.later(Time{rng_.between(0, 1'000'000)},
                 [&member, id = member.replica().proposer().last_proposed()] {
                   member.replica().proposer().withdraw(id);
                   member.waits().withdraws(id);
                 });
  });
}

void Clients::judge(const replica::Command& command, const Result<replica::Applied>& result,
                    const Known& asked) {
  const RequestId id = command.header.id;
  const Model::Outcome* truth = model_.outcome(id);
  if (truth == nullptr) {
    claim(!result, "an acknowledged write is in the log");
    if (!leaves_open(result.error())) dropped_.insert(id);
    return;
  }
  if (!result) {
    claim(leaves_open(result.error()) || truth->error == result.error().message,
          "a write fails for the reason there is");
    return;
  }
  count_("writes answered");
  claim(truth->error.empty(), "a write fails when it must");
  claim(truth->index > asked.index, "a write comes after what was known when it was asked for");
  claim(truth->revision == result->revision.value(), "a write is told its revision");
  if (const auto* deleted = std::get_if<mvcc::DeleteOutcome>(&result->outcome)) {
    claim(deleted->deleted == truth->deleted, "a delete is told how many there were");
  }
  if (const auto* txn = std::get_if<mvcc::TxnOutcome>(&result->outcome)) {
    claim(txn->succeeded == truth->succeeded, "a transaction is told what held");
  }
  known_.learn(truth->index, truth->revision);
}

void Clients::happened(RequestId id) const {
  claim(!dropped_.contains(id), "what was refused never happens");
}

// ---- Reads

void Clients::read(ReplicaMember& member, Freshness freshness) {
  const bool is_linearizable = freshness == Freshness::linearizable;
  const std::int64_t at =
      freshness == Freshness::historic ? model_.revision() - rng_.between(-1, 30) : 0;
  const auto call = std::make_shared<RangeCall>(
      member, model_, std::max<std::int64_t>(at, 0),
      [this, is_linearizable, asked = known_](std::int64_t revision) {
        count_("reads answered");
        if (!is_linearizable) return;
        claim(revision >= asked.revision, "a read sees what was known when it was asked for");
        known_.learn(model_.index_of(revision), revision);
      });
  member.turn([&] {
    member.keep(call);
    is_linearizable ? call->confirm_and_start() : call->start();
  });
}

}  // namespace quorate::sim
