#include "tests/sim/joining/join_process.h"

#include <algorithm>
#include <utility>

#include "common/text/hex.h"
#include "server/replica/base/errors.h"

namespace quorate::sim {
namespace {

using bootstrap::Running;
using join::MemberList;
using MembersOrError = Result<std::vector<membership::Member>>;

MemberList list_of(const replica::Replica& replica, std::vector<membership::Member> members) {
  return {replica.config().cluster, replica.node().term(), std::move(members)};
}

// The checks that the server makes before a call of the Cluster service.
Status admit_call(ReplicaMember& member) {
  const membership::Member* const self = member.replica().state().members().find(member.id());
  if (!member.is_serving()) return Error{Code::unavailable, "this member has not caught up"};
  if (self != nullptr && self->is_learner) return Error{Code::unavailable, "not for learners"};
  return {};
}

Running report_from(ReplicaMember& member) {
  replica::Replica& replica = member.replica();
  return {.cluster = replica.config().cluster,
          .member = member.id(),
          .name = replica.config().name,
          .phase = member.is_serving() ? Running::Phase::serving : Running::Phase::started,
          .members = replica.state().members().list(),
          .removed = replica.state().members().removed(),
          .leader = replica.node().leader(),
          .leads = replica.position().leads,
          .contacts = replica.members().contacts().list(),
          .learners_max = replica.config().learners_max,
          .process = bootstrap::ProcessId{member.id().value()}};
}

}  // namespace

JoinProcess::JoinProcess(World& world, Host& host, MemberId address, join::Machine machine,
                         Hooks hooks)
    : world_{world},
      host_{host},
      address_{address},
      machine_{std::move(machine)},
      hooks_{std::move(hooks)},
      clock_{world.scheduler},
      joiner_{machine_, clock_} {}

void JoinProcess::take(const join::Step& step) {
  const Time pause = Time{step.pause} * world_.rng.between(75, 125) / 100;
  world_.scheduler.after(pause, [weak = weak_from_this(), step] {
    if (weak.expired()) return;
    const auto decided = weak.lock()->hooks_.decided;
    decided(step);
    const auto self = weak.lock();
    if (!self) return;
    if (step.kind == join::Step::Kind::list) self->list();
    if (step.kind == join::Step::Kind::ask) self->ask();
    if (step.kind == join::Step::Kind::add) self->add();
    if (step.kind == join::Step::Kind::remove) self->remove(step.member);
  });
}

template <class T>
void JoinProcess::call(MemberId to, Serve<T> serve, Respond<T> done) {
  // The response or the timeout takes the callback, whichever comes first.
  const auto waiting = std::make_shared<Respond<T>>(std::move(done));
  const auto hear = [weak = weak_from_this(), waiting](const Result<T>& response) {
    if (!weak.expired() && *waiting) std::exchange(*waiting, nullptr)(response);
  };
  world_.scheduler.after(machine_.timeout(), [hear] { hear(etcd_error::kTimedOut()); });
  const Respond<T> respond = [&world = world_, to, from = address_, hear](const Result<T>& said) {
    world.network.send(to, from, Network::Copies::one, [hear, said] { hear(said); });
  };
  host_.send(address_, to, Network::Copies::one, [serve = std::move(serve), respond](Member& at) {
    auto& member = static_cast<ReplicaMember&>(at);
    member.turn([&] { serve(member, respond); });
  });
}

void JoinProcess::list() {
  const std::vector<MemberId> addresses = hooks_.addresses();
  if (addresses.empty()) return take(joiner_.listed(etcd_error::kTimedOut()));
  const Serve<MemberList> serve = [](ReplicaMember& member, const Respond<MemberList>& respond) {
    if (const Status admitted = admit_call(member); !admitted) return respond(admitted.error());
    if (member.node()->leader() == MemberId{}) return respond(etcd_error::kNoLeader());
    replica::Replica& replica = member.replica();
    replica.reads().confirm([&replica, respond](const Status& confirmed) {
      if (!confirmed) return respond(confirmed.error());
      respond(list_of(replica, replica.state().members().list()));
    });
  };
  const auto pending = std::make_shared<std::size_t>(addresses.size());  // 0 once it is decided
  for (const MemberId to : addresses) {
    call<MemberList>(to, serve, [this, pending, to](const Result<MemberList>& list) {
      if (*pending == 0 || (--*pending > 0 && !list)) return;
      *pending = 0;
      chosen_ = to;
      take(joiner_.listed(list));
    });
  }
}

void JoinProcess::ask() {
  (void)joiner_.begin_probe();  // --join names all members
  const std::vector<MemberId> addresses = hooks_.addresses();
  if (addresses.empty()) return take(joiner_.asked({}));
  const Serve<Running> serve = [](ReplicaMember& member, const Respond<Running>& respond) {
    respond(report_from(member));
  };
  struct Round {
    std::size_t pending;
    Time asked_at;
    bootstrap::Probe probe;
  };
  const auto round = std::make_shared<Round>(Round{addresses.size(), world_.scheduler.now(), {}});
  for (const MemberId to : addresses) {
    call<Running>(to, serve, [this, round, to](const Result<Running>& report) {
      bootstrap::Probe& probe = round->probe;
      if (report) {
        probe.running.push_back(*report);
      } else {
        probe.unreachable.push_back({to_hex(to), report.error().message});
        probe.has_heard_all = false;
      }
      if (--round->pending > 0) return;
      note_contacts(probe, round->asked_at);
      take(joiner_.asked(std::move(probe)));
    });
  }
}

void JoinProcess::note_contacts(const bootstrap::Probe& probe, Time asked_at) {
  for (const Running& each : probe.running) newest_term_ = std::max(newest_term_, each.leads);
  for (const Running& each : probe.running) {
    if (each.leads != newest_term_) continue;
    for (const auto& [id, contact] : each.contacts) {
      if (contact.is_heard) heard_at_[id] = asked_at - contact.silent;
    }
  }
}

std::optional<Time> JoinProcess::heard_at(MemberId member) const {
  const auto found = heard_at_.find(member);
  return found == heard_at_.end() ? std::nullopt : std::optional{found->second};
}

void JoinProcess::add() {
  const auto serve = [urls = machine_.peer_urls](ReplicaMember& member,
                                                 const Respond<MemberList>& respond) {
    if (const Status admitted = admit_call(member); !admitted) return respond(admitted.error());
    replica::Replica& replica = member.replica();
    replica.members().add(urls, membership::MemberKind::auto_promoted_learner,
                          [&replica, respond](const MembersOrError& all) {
                            all ? respond(list_of(replica, *all)) : respond(all.error());
                          });
  };
  call<MemberList>(chosen_, serve, [this](const Result<MemberList>& list) {
    for (const membership::Member& member : list ? list->members : MemberList{}.members) {
      if (member.peer_urls != url_texts(machine_.peer_urls)) continue;
      added_ = member.id;
      added_at_ = world_.scheduler.now();
    }
    take(joiner_.added(list));
  });
}

void JoinProcess::remove(MemberId member) {
  const auto serve = [member](ReplicaMember& at, const Respond<void>& respond) {
    if (const Status admitted = admit_call(at); !admitted) return respond(admitted);
    at.replica().members().remove(member, [respond](const MembersOrError& all) {
      respond(all ? Status{} : Status{all.error()});
    });
  };
  call<void>(chosen_, serve, [this](const Status& status) { take(joiner_.removed(status)); });
}

}  // namespace quorate::sim
