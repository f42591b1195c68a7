#include "tests/sim/cluster_simulation.h"

#include <algorithm>
#include <array>
#include <functional>

#include "common/ensure.h"
#include "proto/raft.pb.h"
#include "server/raft/describe.h"
#include "tests/sim/failure.h"
#include "tests/sim/row_check.h"

namespace quorate::sim {
namespace {

constexpr std::uint64_t kPlenty = 1'000'000'000;  // bytes of free disk
// By this tick, a learner that serves is in the second of its three rounds.
constexpr int kSecondRoundTick = 15;

using replica::Bucket;

std::uint64_t entry_key(Index index, Term term) {
  return index.value() << 24 | term.value();
}

ReplicaMember& replica_member(Member& member) {
  return static_cast<ReplicaMember&>(member);
}

// Leaves out the progress of compaction, which differs from member to member.
std::size_t hash_of_buckets(const Image& backend) {
  std::size_t hash = 0;
  for (const auto& [place, value] : backend.buckets) {
    if (place.second == "finishedCompactRev") continue;
    for (const std::string* text : {&place.second, &value}) {
      hash = (hash ^ std::hash<std::string>{}(*text)) * 0x9e3779b97f4a7c15;
    }
  }
  return hash;
}

}  // namespace

ClusterSimulation::ClusterSimulation(const RunOptions& options)
    : Simulation{options},
      uses_sqlite_{options.uses_sqlite},
      clients_{world().rng.fork(), model_, [this](const char* what) { count(what); }},
      leases_{world().rng.fork(), world().scheduler, model_, clients_},
      operators_{world().rng.fork(), [this] { count("changes of members answered"); }} {
  watchers_.push_back(std::make_unique<WatchClient>(model_, ""));
  watchers_.push_back(std::make_unique<WatchClient>(model_, ""));
  watchers_.push_back(std::make_unique<WatchClient>(model_, "k1"));
  watchers_.push_back(std::make_unique<WatchClient>(model_, "held"));
  if (options.lacks_space) {
    space_.emplace(world(), model_, clients_, [this](const char* what) { count(what); });
  }
}

void ClusterSimulation::choose(Rng& rng) {
  config_.cluster = ClusterId{7};
  config_.api_version = "3.5.0";
  config_.raft.pre_vote = rng.chance(4, 5);
  config_.raft.sends_snapshot_to_empty = rng.chance(4, 5);  // a leader of etcd does not
  config_.quota_bytes = -1;
  config_.hash_check_ticks = 20;
  config_.checks_history_at_start = true;
  // the low limit also keeps the log short
  config_.unflushed_bytes_max = rng.chance(1, 2) ? rng.between(4'000, 40'000) : 256 << 20;
  if (rng.chance(1, 4)) config_.raft.inflight_bytes_max = 4'000;
  constexpr std::array<std::size_t, 3> kCaches{0, 2'000, 1 << 20};
  config_.cache_bytes_max = kCaches[rng.below(kCaches.size())];
  config_.lease_checkpoint_interval = std::chrono::seconds{rng.chance(1, 2) ? 1 : 300};
  config_.watch_progress_interval = std::chrono::seconds{2};

  config_.strict_reconfig_check = rng.chance(1, 2);
  config_.learners_max = 1 + rng.below(3);
  // with 0, a lagging member soon needs a snapshot
  config_.catchup_entries = rng.chance(1, 2) ? 0 : 5'000;
  has_rollbacks_ = rng.chance(1, 4);

  add_fault(3, [this] { move_leader(random_member()); });
  add_fault(6, [this] { change_members(); });
  add_fault(2, [this] { set_clock(); });
  add_fault(space_ ? 12 : 1, [this] { fill_disk(); });
}

std::unique_ptr<Member> ClusterSimulation::make_member(
    MemberId id, const std::vector<MemberId>& initial_members) {
  ReplicaMember::Options options{config_, initial_members, uses_sqlite_, has_rollbacks_};
  options.log = Log{promotions_, LogLevel::info};
  options.config.id = id;
  options.config.raft.id = id;
  options.config.raft.has_failover = has_failover(id);
  options.config.space.put_bytes_min = 1;
  options.config.name = raft::to_text(id);
  machines_.insert(id);
  machines_.insert(initial_members.begin(), initial_members.end());
  if (space_) space_->configure(options, promotions_);
  auto member = std::make_unique<ReplicaMember>(world(), host(), raft(), *this, std::move(options));
  if (space_) space_->attach(*member);
  return member;
}

// ---- Observing the members

void ClusterSimulation::ticks(ReplicaMember& member) {
  promotions_->ticks(member);
  if (space_) space_->checker(member.id()).ticks();
  if (is_healing() || !promotions_->awaits_promotion(member)) return;
  if (++learner_ticks_[member.id()] != kSecondRoundTick) return;
  after(Time{0}, [this, &member] { hinder_promotion(member); });
}

void ClusterSimulation::writes(const raft::Persist& persist) {
  if (persist.snapshot) count("snapshots received");
  for (const raft::Entry& entry : persist.entries) {
    if (!entries_.emplace(entry_key(entry.index, entry.term), entry).second) continue;
    const auto request = request_in(entry);
    if (!request) continue;
    check_expiry(*request, entry.term);
    if (space_) space_->logged(*request);
  }
}

// The holder may have renewed the lease with the next leader, so a lost revoke must stay lost.
void ClusterSimulation::check_expiry(const etcdserverpb::InternalRaftRequest& request, Term term) {
  const bool expires =
      request.has_lease_revoke() && !leases_.is_given_back(request.lease_revoke().id());
  if (!expires && !request.has_lease_checkpoint()) return;
  const Term first = expiries_.emplace(RequestId{request.header().id()}, term).first->second;
  claim(first == term, "a leader's verdict on a lease ends with its term");
}

void ClusterSimulation::stepped(const ReplicaMember& member) {
  while (model_.applied() < raft().committed()) {
    const Index index = model_.applied().next();
    learn(entries_.at(entry_key(index, raft().committed_term(index))));
  }
  check_backend(member);
  promotions_->stepped(member);
  if (space_) space_->checker(member.id()).stepped();
}

void ClusterSimulation::learn(const raft::Entry& entry) {
  model_.apply(entry);
  world().trace.note({}, "committed " + raft::to_text(entry));
  if (entry.type != raft::EntryType::normal) return learn_change(entry);
  if (const auto request = request_in(entry)) learn_request(*request);
}

void ClusterSimulation::learn_request(const etcdserverpb::InternalRaftRequest& request) {
  claim(request.alarm().alarm() != etcdserverpb::CORRUPT, "members find each other the same");
  clients_.happened(RequestId{request.header().id()});
  if (request.has_lease_revoke() &&
      model_.outcome(RequestId{request.header().id()})->error.empty()) {
    leases_.ended(request.lease_revoke().id());
  }
}

// Starts a machine for every added member, after a random delay.
void ClusterSimulation::learn_change(const raft::Entry& entry) {
  raftpb::ConfChange change;
  const auto data = entry.data.view();
  ENSURE(change.ParseFromArray(data.data(), static_cast<int>(data.size())));
  claim(change.id() == 0 || changes_.emplace(change.id()).second, "no change happens twice");
  operators_.happened(change);
  promotions_->happened(change);
  const MemberId id{change.node_id()};
  if (!machines_.insert(id).second) return;
  count("members added");
  after(millis(world().rng.between(0, 2'000)), [this, id] { add_member(id, {}); });
}

// Checks that every row in the backend matches the log, and that members with the same applied
// index have the same buckets.
void ClusterSimulation::check_backend(const ReplicaMember& member) {
  const Image& backend = member.store();
  Seen& seen = seen_[member.id()];
  if (backend.applied == seen.applied) return;
  // The member may have lost power, or restored a snapshot whose rows have other numbers.
  const auto last = backend.rows.find(seen.last_row);
  if (last == backend.rows.end() || last->second->revision() != seen.last) seen.last_row = {};
  for (auto row = backend.rows.upper_bound(seen.last_row); row != backend.rows.end(); ++row) {
    const auto& place = row->second->revision();
    const Model::Row* truth = model_.row(place.main.value(), place.sub);
    claim(truth != nullptr, "a table holds only what is committed");
    claim_same(*row->second, *truth, "a table holds what the log says");
  }
  seen = {backend.applied, backend.last_row(), {}};
  if (!backend.rows.empty()) seen.last = backend.rows.rbegin()->second->revision();
  // Term 1 adds the initial members. An initial member knows them all at once, a later member one
  // by one.
  if (backend.term <= Term{1}) return;
  const std::size_t hash = hash_of_buckets(backend);
  claim(buckets_.emplace(backend.applied, hash).first->second == hash,
        "members that have applied the same are the same");
}

// ---- Clients

void ClusterSimulation::ask(Member& at) {
  ReplicaMember& member = replica_member(at);
  // --backup-dir does not wait until the member serves clients.
  const bool is_installing = member.replica().is_installing_snapshot();
  if (world().rng.chance(1, is_installing ? 3 : 200)) return back_up(member);
  if (!member.is_serving()) return;
  if (space_ && world().rng.chance(4, 5)) return space_->ask(member);
  const auto drawn = world().rng.below(20);
  if (drawn < 3) return leases_.ask(member);
  if (drawn < 5) return disturb_watcher(member);
  clients_.ask(member);
}

void ClusterSimulation::back_up(ReplicaMember& member) {
  if (member.replica().state().members().size() == 0)
    return;  // the member does not know its cluster yet
  if (member.replica().is_installing_snapshot()) count("backups during an installation");
  member.turn([&] {
    member.replica().when_written([this, &member, asked = member.replica().applied()] {
      member.show();
      const SnapshotPtr snapshot = member.make_snapshot();
      claim(snapshot->meta.index >= asked, "a backup has what was applied before it");
      const auto& rows = member.store().rows;
      const std::int64_t newest = rows.empty() ? 1 : rows.rbegin()->second->mod_revision().value();
      claim(model_.index_of(newest) <= snapshot->meta.index, "a backup names the entries it holds");
    });
  });
}

void ClusterSimulation::disturb_watcher(ReplicaMember& member) {
  Rng& rng = world().rng;
  WatchClient& watcher = *watchers_[rng.below(watchers_.size())];
  if (!watcher.is_watching()) return watcher.watch(member);
  if (rng.chance(1, 6)) return watcher.leave();
  watcher.set_stalled(rng.chance(1, 3));
}

void ClusterSimulation::demand(Member& leader) {
  ReplicaMember& member = replica_member(leader);
  if (!member.is_serving()) return;
  if (space_) {
    space_->demand(member);
  } else {
    member.replica().quota().set_disk({.put_bytes = kPlenty});
  }
  has_promoted_all_ = promotions_->has_promoted_all(member);
  // A member on a full disk holds proposals for seconds, and each event would add one.
  if (!clients_.is_served() && world().scheduler.now() >= next_demand_) {
    next_demand_ = world().scheduler.now() + kTick;
    clients_.demand(member);
  }
  for (const auto& watcher : watchers_) {
    if (!watcher->is_watching()) watcher->watch(member);
    watcher->set_stalled(false);
  }
}

bool ClusterSimulation::is_served() const {
  return has_promoted_all_ && clients_.is_served() && model_.leases().empty() &&
         (!space_ || space_->is_served()) &&
         std::ranges::all_of(watchers_, [](const auto& each) { return each->is_up_to_date(); });
}

// ---- Faults specific to this simulation

void ClusterSimulation::move_leader(MemberId to) {
  if (Member* leads = leader()) leads->transfer_to(to);
}

bool ClusterSimulation::add_learner(Member& leader) {
  operators_.add(replica_member(leader), membership::MemberKind::auto_promoted_learner);
  return true;
}

// A learner waits only three seconds for its promotion, and the random faults rarely hit that time.
// So the leader gives the leadership away and takes it back, or the learner's disk stalls, or the
// leader's disk stalls with another change of the members under way.
void ClusterSimulation::hinder_promotion(ReplicaMember& learner) {
  Member* leads = leader();
  if (leads == nullptr) return;
  const auto drawn = world().rng.below(3);
  if (drawn == 0) {
    move_leader(random_member());
    return after(3 * kTick, [this, former = leads->id()] { move_leader(former); });
  }
  Member& stalls = drawn == 1 ? learner : *leads;
  world().trace.note(stalls.id(), "disk stalls");
  stalls.set_disk_speed({millis(2'000), millis(3'000)});
  after(3 * kTick, [&stalls] { stalls.set_disk_speed({}); });
  if (&stalls == leads) operators_.ask(replica_member(*leads));
}

void ClusterSimulation::change_members() {
  Member* member = any_up();
  if (member != nullptr) operators_.ask(replica_member(*member));
}

void ClusterSimulation::set_clock() {
  Member* member = any_up();
  if (member == nullptr) return;
  const Time by = millis(world().rng.between(-20'000, 20'000));
  world().trace.note(member->id(), "clock is set by " + std::to_string(by.count()));
  replica_member(*member).clock().set_off(by);
}

void ClusterSimulation::fill_disk() {
  Member* member = any_up();
  if (member == nullptr) return;
  if (space_) return space_->change_other_files(replica_member(*member));
  const std::uint64_t space = world().rng.chance(1, 2) ? world().rng.below(10'000) : kPlenty;
  ReplicaMember& full = replica_member(*member);
  full.turn([&] {
    full.replica().quota().begin_disk_measurement();
    full.replica().quota().set_disk({.put_bytes = space});
  });
}

}  // namespace quorate::sim
