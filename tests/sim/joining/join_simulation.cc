#include "tests/sim/joining/join_simulation.h"

#include <algorithm>

#include "common/ensure.h"
#include "proto/raft.pb.h"
#include "server/raft/describe.h"
#include "tests/sim/failure.h"

namespace quorate::sim {
namespace {

using StepKind = join::Step::Kind;

// The documented times of silence: five election timeouts for a member at the joiner's own address,
// and sixty for one elsewhere.
constexpr Time kSilence = millis(5'000);
constexpr Time kSilenceElsewhere = millis(60'000);
// Longer than a joiner's pause, its list and its round of reports together.
constexpr Time kLongWell = millis(7'000);
constexpr std::uint64_t kFirstSiteAddress = 1'000;

}  // namespace

JoinSimulation::JoinSimulation(const RunOptions& options)
    : Simulation{options}, clients_{world().rng.fork(), model_, [this](const char* what) {
                                      count(what);
                                    }} {}

void JoinSimulation::choose(Rng& rng) {
  config_.cluster = ClusterId{7};
  config_.api_version = "3.6.0";
  config_.quota_bytes = -1;
  config_.checks_history_at_start = true;
  config_.raft.sends_snapshot_to_empty = rng.chance(4, 5);
  config_.strict_reconfig_check = rng.chance(3, 4);
  config_.learners_max = rng.chance(1, 2) ? 1 : 3;
  are_twins_apart_ = rng.chance(1, 2);

  // The initial members are made after this.
  after(Time{0}, [this] {
    Rng& dice = world().rng;
    const std::size_t initial_members = sites_.size();
    const Time begin = millis(dice.between(0, 3'000));
    for (auto left = dice.between(1, 3); left > 0; --left) {
      start_process(add_site("new" + std::to_string(left), {}), begin);
    }
    if (dice.chance(1, 2)) {
      const bool is_new = dice.chance(1, 2);
      const std::string name = (is_new ? sites_.back() : sites_[dice.below(initial_members)]).name;
      start_process(add_site(name, {}), is_new ? begin : millis(dice.between(0, 20'000)));
    }
    if (dice.chance(1, 3)) {
      Site& site = add_site("expected", {});
      const auto kind = dice.chance(1, 2) ? membership::MemberKind::voter
                                          : membership::MemberKind::auto_promoted_learner;
      if (kind == membership::MemberKind::voter) voter_to_come_ = &site;
      after(millis(2'500), [this, &site, kind] { add_by_operator(site, kind); });
      start_process(site, millis(dice.between(2'500, 6'000)));
    }
    watch_health();
  });

  add_fault(8, [this] { wipe(random_site()); });
  add_fault(3, [this] { kill_process(random_site()); });
  add_fault(3, [this] {
    const MemberId address = random_site().address;
    const MemberId member = random_member();
    if (world().rng.chance(1, 2)) world().network.cut(address, member);
    world().network.cut(member, address);
  });
}

std::unique_ptr<Member> JoinSimulation::make_member(MemberId id,
                                                    const std::vector<MemberId>& initial_members) {
  const Site& site = initial_members.empty() ? *site_of(id) : add_site(raft::to_text(id), id);
  ReplicaMember::Options options{config_, initial_members};
  options.config.id = id;
  options.config.raft.id = id;
  options.config.name = site.name;
  options.joining_term = site.joining_term;
  auto member = std::make_unique<ReplicaMember>(world(), host(), raft(), *this, std::move(options));
  members_[id] = member.get();
  health_[id] = {.well_since = world().scheduler.now(), .long_well_until = -kSilenceElsewhere};
  return member;
}

void JoinSimulation::ask(Member& member) {
  auto& asked = static_cast<ReplicaMember&>(member);
  // Few requests, so that a run lasts long enough for several joins.
  if (asked.is_serving() && world().rng.chance(1, 20)) clients_.ask(asked);
}

void JoinSimulation::demand(Member& leader) {
  auto& member = static_cast<ReplicaMember&>(leader);
  if (!member.is_serving()) return;
  are_all_in_ = are_all_in(member.replica().state().members());
  if (!clients_.is_served()) clients_.demand(member);
}

void JoinSimulation::writes(const raft::Persist& persist) {
  for (const raft::Entry& entry : persist.entries) {
    entries_.emplace(std::pair{entry.index, entry.term}, entry);
    if (entry.type != raft::EntryType::normal) last_change_ = std::max(last_change_, entry.index);
  }
}

void JoinSimulation::stepped(const ReplicaMember& member) {
  while (model_.applied() < raft().committed()) {
    const Index index = model_.applied().next();
    const raft::Entry& entry = entries_.at({index, raft().committed_term(index)});
    model_.apply(entry);
    if (const auto request = request_in(entry)) {
      clients_.happened(RequestId{request->header().id()});
    }
    if (entry.type == raft::EntryType::normal) continue;
    world().trace.note({}, "committed " + raft::to_text(entry));
    raftpb::ConfChange change;
    ENSURE(change.ParseFromString(std::string{entry.data.view()}));
    if (change.type() == raftpb::ConfChangeRemoveNode) removed_.emplace(change.node_id());
  }
  if (member.durable_hard_state().commit == Index{} || to_wipe_early_.erase(member.id()) == 0) {
    return;
  }
  after(Time{world().rng.between(0, 3'000)}, [this, id = member.id()] {
    const auto site = std::ranges::find(sites_, id, &Site::identity);
    if (site != sites_.end() && !is_healing()) wipe(*site);
  });
}

// ---- Machines

JoinSimulation::Site& JoinSimulation::add_site(std::string name, MemberId identity) {
  const std::uint64_t number =
      sites_.size() + 1;  // founding_log() gives initial members these URLs
  return sites_.emplace_back(Site{std::move(name),
                                  *Url::parse("http://peer-" + std::to_string(number) + ":2380"),
                                  MemberId{kFirstSiteAddress + number}, identity});
}

void JoinSimulation::start_process(Site& site, Time delay) {
  JoinProcess::Hooks hooks;
  hooks.addresses = [this, &site] {
    std::vector<MemberId> all;
    for (const Site& each : sites_) {
      const bool is_hidden = are_twins_apart_ && !is_healing() && each.name == site.name;
      const bool has_ended = removed_.contains(each.identity) && is_healing();
      if (each.identity != MemberId{} && !is_hidden && !has_ended) all.push_back(each.identity);
    }
    return all;
  };
  hooks.decided = [this, &site](const join::Step& step) { decided(site, step); };
  join::Machine machine{
      .name = site.name, .peer_urls = {site.peer_url}, .name_taken_by = site.name_taken_by};
  site.process = std::make_shared<JoinProcess>(world(), host(), site.address, std::move(machine),
                                               std::move(hooks));
  site.process->take({.pause = std::chrono::duration_cast<std::chrono::milliseconds>(delay)});
}

void JoinSimulation::kill_process(Site& site) {
  if (!site.process) return;
  world().trace.note(site.address, "is killed while it joins");
  count("joiners killed");
  start_process(site, millis(world().rng.between(0, 3'000)));
}

void JoinSimulation::decided(Site& site, const join::Step& step) {
  if (!step.reason.empty()) world().trace.note(site.address, site.name + ": " + step.reason);
  const bool is_routine = step.kind == StepKind::ask || step.pause.count() > 0;
  if (!is_healing() && world().rng.chance(1, is_routine ? 100 : 8)) return kill_process(site);
  site.joining_term = step.term;
  if (step.kind == StepKind::enter) return enter(site, step.member);
  if (step.kind == StepKind::remove) return check_removal(site, step.member);
  if (step.kind != StepKind::refuse) return;
  site.name_taken_by = step.member;
  refused(site);
}

void JoinSimulation::enter(Site& site, MemberId id) {
  world().trace.note(site.address, site.name + " enters as " + raft::to_text(id));
  claim(!has_published(id), "no machine takes the id of a member that has run");
  const bool is_own = id == site.process->added();
  count(is_own ? "joins as a new learner" : "joins as a member that was added before");
  site.could_miss_twin = !is_own || site.process->added_at() + kSilence <= world().scheduler.now();
  site.process.reset();
  site.identity = id;
  if (world().rng.chance(1, 4)) to_wipe_early_.insert(id);
  add_member(id, {});
}

// The machine's supervisor starts it again. An operator does what the refusal says.
void JoinSimulation::refused(Site& site) {
  count("joins refused");
  claim(has_twin(site), "only a second machine of one name is refused");
  const MemberId own = site.process->added();
  claim(own == MemberId{} || removed_.contains(own), "a refused machine takes its learner back");
  site.was_refused_after_healing = is_healing();
  start_process(site, millis(world().rng.between(3'000, 8'000)));
  auto* const leads = static_cast<ReplicaMember*>(leader());
  if (leads == nullptr) return;
  for (const membership::Member& member : leads->replica().state().members().list()) {
    if (member.peer_urls[0] != site.peer_url.text()) continue;
    leads->turn([&] { leads->replica().members().remove(member.id, [](const auto&) {}); });
  }
}

void JoinSimulation::wipe(Site& site) {
  if (site.identity == MemberId{} || !may_wipe(site)) return;
  world().trace.note(site.identity, "loses its disk");
  count(has_published(site.identity) ? "wipes" : "wipes before the name was published");
  site.name_taken_by = {};
  site.former.push_back(site.identity);
  retire(std::exchange(site.identity, {}));
  start_process(site, millis(world().rng.between(0, 2'000)));
}

void JoinSimulation::add_by_operator(const Site& site, membership::MemberKind kind) {
  auto* const leads = static_cast<ReplicaMember*>(leader());
  if (leads == nullptr) return;
  leads->turn([&] { leads->replica().members().add({site.peer_url}, kind, [](const auto&) {}); });
}

const JoinSimulation::Site* JoinSimulation::site_of(MemberId id) const {
  const auto found = std::ranges::find(sites_, id, &Site::identity);
  return found == sites_.end() ? nullptr : &*found;
}

bool JoinSimulation::has_twin(const Site& site) const {
  return std::ranges::count(sites_, site.name, &Site::name) > 1;
}

// No cluster survives the loss of most disks. A member with a twin may be removed at any time, and
// a learner with a name may be promoted.
bool JoinSimulation::may_wipe(const Site& victim) {
  const auto* const leads = static_cast<ReplicaMember*>(leader());
  if (leads == nullptr || leads->applied_index() != raft().committed()) return false;
  if (voter_to_come_ != nullptr &&
      (!has_published(voter_to_come_->identity) || world().scheduler.now() < millis(12'000))) {
    return false;
  }
  const membership::Members& members = leads->replica().state().members();
  const membership::Member* const own = members.find(victim.identity);
  if (own == nullptr) return removed_.contains(victim.identity);
  if (own->is_learner && own->name.empty()) return true;
  std::size_t intact = 0;
  std::size_t lost = 0;
  for (const membership::Member& member : members.list()) {
    const Site* const site = site_of(member.id);
    if (site == nullptr || site == &victim || has_twin(*site)) {
      lost += member.is_learner && member.name.empty() ? 0 : 1;
    } else if (!member.is_learner) {
      if (members_.at(member.id)->durable_hard_state().commit < last_change_) return false;
      ++intact;
    }
  }
  return intact > lost;
}

// ---- Checks

void JoinSimulation::watch_health() {
  const Time now = world().scheduler.now();
  for (auto& [id, health] : health_) {
    const auto is_reached = [&, id = id](const auto& other) {
      return !world().network.is_cut(id, other.first) && !world().network.is_cut(other.first, id);
    };
    if (!members_.at(id)->is_up() || !std::ranges::all_of(members_, is_reached)) {
      health.well_since = now;
    }
    if (health.well_since + kLongWell <= now && !is_paused(id)) health.long_well_until = now;
  }
  after(kTick, [this] { watch_health(); });
}

void JoinSimulation::check_removal(const Site& site, MemberId id) {
  count("removals asked for");
  const auto health = health_.find(id);
  if (health == health_.end()) return;  // it has never run
  const bool was_here = std::ranges::count(site.former, id) > 0;
  claim(was_here || id != site.name_taken_by, "a member that has refused a machine its name stays");
  // A member without a name is removed for the loss of its disk, and not for its silence.
  if (was_here && !has_published(id)) return;
  if (!was_here) count("removals of a member elsewhere");
  // A leader counts the silence in ticks, and its clock may run fast.
  const Time needed = (was_here ? kSilence : kSilenceElsewhere) * 9 / 10;
  const Time now = world().scheduler.now();
  claim(health->second.long_well_until + needed <= now,
        "only a member that has been silent for the documented time is removed");
  const auto heard_at = site.process->heard_at(id);
  claim(!heard_at || *heard_at + needed <= now,
        "the silence begins anew when the leader hears of the member");
}

bool JoinSimulation::has_published(MemberId id) const {
  return std::ranges::any_of(members_, [id](const auto& each) {
    if (!each.second->is_up()) return false;
    const membership::Member* const member = each.second->replica().state().members().find(id);
    return member != nullptr && !member->name.empty();
  });
}

bool JoinSimulation::are_all_in(const membership::Members& members) const {
  std::map<std::string, const Site*> voters;
  for (const membership::Member& member : members.list()) {
    const Site* const site = site_of(member.id);
    if (member.is_learner || member.name.empty() || site == nullptr) return false;
    const auto [other, is_first] = voters.emplace(member.name, site);
    claim(is_first || site->could_miss_twin || other->second->could_miss_twin,
          "of two new machines with one name, only one joins");
  }
  return std::ranges::all_of(sites_, [&](const Site& site) {
    return voters.contains(site.name) && (!site.process || site.was_refused_after_healing);
  });
}

}  // namespace quorate::sim
