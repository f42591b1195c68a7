#include "tests/sim/clients/lease_clients.h"

#include <algorithm>

#include "tests/sim/failure.h"

namespace quorate::sim {
namespace {

// Clients use only this many of the newest leases; the others expire.
constexpr std::size_t kHeld = 4;

}  // namespace

void LeaseClients::ask(ReplicaMember& member) {
  if (leases_.empty() || rng_.chance(1, 10)) return grant(member);
  const std::size_t place =
      leases_.size() - 1 - rng_.below(std::min<std::size_t>(leases_.size(), kHeld));
  const auto drawn = rng_.below(10);
  if (drawn < 7) return renew(member, place);
  if (drawn < 9) return clients_.put(member, "held", leases_[place].id);
  give_back(member, place);
}

void LeaseClients::grant(ReplicaMember& member) {
  const std::size_t place = leases_.size();
  leases_.push_back({.id = static_cast<std::int64_t>(place + 1), .ttl = rng_.between(2, 9)});
  etcdserverpb::LeaseGrantRequest request;
  request.set_id(leases_.back().id);
  request.set_ttl(leases_.back().ttl);
  clients_.write(member, request, [this, place, asked = scheduler_.now()](bool is_done) {
    if (is_done) kept(place, asked, leases_[place].ttl);
  });
}

void LeaseClients::renew(ReplicaMember& member, std::size_t place) {
  const std::int64_t id = leases_[place].id;
  const bool was_there = model_.leases().contains(id);
  member.turn([&] {
    member.replica().leases().renew(LeaseId{id}, [this, &member, place, id, was_there,
                                                  asked =
                                                      scheduler_.now()](Result<std::int64_t> ttl) {
      member.show();
      if (!ttl) return;
      if (*ttl > 0) return kept(place, asked, *ttl);
      claim(!was_there || !model_.leases().contains(id), "a lease that is there can be renewed");
    });
  });
}

void LeaseClients::give_back(ReplicaMember& member, std::size_t place) {
  leases_[place].is_given_back = true;
  etcdserverpb::LeaseRevokeRequest request;
  request.set_id(leases_[place].id);
  clients_.write(member, request);
}

// The holder can count on the TTL only from the time at which it sent the request.
void LeaseClients::kept(std::size_t place, Time asked, std::int64_t seconds) {
  Lease& lease = leases_[place];
  lease.kept_until = std::max(lease.kept_until, asked + std::chrono::seconds{seconds});
  const bool ended_early = !lease.is_given_back && !model_.leases().contains(lease.id) &&
                           scheduler_.now() < asked + std::chrono::seconds{seconds};
  claim(!ended_early, "nobody is promised a lease that has ended");
}

void LeaseClients::ended(std::int64_t id) const {
  const Lease& lease = leases_[static_cast<std::size_t>(id - 1)];
  claim(lease.is_given_back || scheduler_.now() >= lease.kept_until,
        "a lease lasts as long as its holder was told");
}

}  // namespace quorate::sim
