#include "server/bootstrap/start.h"

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <string_view>
#include <thread>
#include <utility>

#include "common/fs/durable.h"
#include "common/fs/parent_directories.h"
#include "common/fs/posix_disk.h"
#include "common/sys/resolved_url.h"
#include "common/text/hex.h"
#include "common/version.h"
#include "server/bootstrap/decision/groups.h"
#include "server/bootstrap/discovery/discover.h"
#include "server/bootstrap/founding/bootstrapper.h"
#include "server/bootstrap/founding/promise_file.h"
#include "server/bootstrap/probe/wait_log.h"
#include "server/bootstrap/repair/repair.h"
#include "server/config/flags/join_settings.h"
#include "server/config/initial_cluster.h"
#include "server/datadir/agreement.h"
#include "server/datadir/directory_lock.h"
#include "server/membership/running_cluster.h"
#include "server/peer/clients/member_lists.h"
#include "server/runtime/part_settings.h"
#include "server/runtime/peers.h"

namespace quorate::bootstrap {
namespace {

using join::Beginning;
using membership::InitialCluster;

// A new cluster reports this as its version for a few seconds.
constexpr std::string_view kUndecided = "not_decided";
constexpr int kQuestionsMax = 50;
constexpr std::chrono::milliseconds kPauseBetween{200};

void insist(const Status& done) {
  if (!done) throw std::runtime_error{done.error().message};
}

void make_member_dir(const datadir::Layout& place) {
  if (const Status made = make_with_parents(place.member); !made) {
    throw std::runtime_error{"cannot create directory " + place.member.string() + ": " +
                             made.error().message};
  }
}

std::string problems_of_new_server(const config::Config& config) {
  std::string problems;
  for (const config::IgnoredProtection& each : config.auth.ignored) {
    if (each.stops_new_server) problems += each.problem + ' ';
  }
  return problems;
}

// Call this only for a machine that would create a cluster: an upgrade or a repair must not stop
// one. Call it before anything is stored, or the next start would count as one with data.
void refuse_ignored_settings(const config::Config& config) {
  if (config.cluster.awaits_restore) {
    throw std::runtime_error{
        "ETCD_START_FROM_SNAPSHOT has no effect, so this server would start empty. Restore the "
        "snapshot with `quoratectl snapshot restore FILE --data-dir DIRECTORY`, or remove the "
        "variable"};
  }
  const std::string problems = problems_of_new_server(config);
  if (problems.empty()) return;
  throw std::runtime_error{
      "a new server does not start without the protection that was asked for: " + problems +
      "To serve without this protection, remove each such setting"};
}

bool is_undecided(const std::vector<std::string>& versions) {
  return !versions.empty() &&
         std::ranges::all_of(versions, [](const auto& each) { return each == kUndecided; });
}

void check_versions(const std::vector<std::string>& versions) {
  bool is_compatible = false;
  for (const std::string& version : versions) {
    if (version == kUndecided) continue;
    is_compatible =
        peer::is_at_least(version, kMinClusterVersion) && peer::is_at_least(kApiVersion, version);
    if (!is_compatible) break;
  }
  if (!is_compatible) throw std::runtime_error{"incompatible with current running cluster"};
}

Self self_by_flags(const config::Config& config) {
  Self self{.report = {.cluster = {},
                       .name = config.member.name,
                       .peer_urls = config.cluster.advertise_peer_urls,
                       .phase = Running::Phase::claiming,
                       .join = url_texts(config.join.urls),
                       .is_forced = config.cluster.force_new_cluster,
                       .learners_max = static_cast<std::size_t>(config.cluster.max_learners),
                       .process = ProcessId{random_seed()}},
            .token = config.cluster.initial_cluster_token,
            .expected = static_cast<std::size_t>(config.join.bootstrap_expect),
            .data_dir = config.member.data_dir,
            .listed = listed_peers(config)};
  std::ranges::sort(self.report.join);
  return self;
}

// This machine as its flags and its promise describe it.
Waiting waiting_self(const Self& self, const datadir::Layout& place) {
  Waiting waiting{.machine = {{}, self.report.name, self.report.peer_urls},
                  .expected = self.expected,
                  .token = self.token};
  PosixDisk disk;
  auto saved = self.expected > 0 ? load_promise(disk, place.member) : std::nullopt;
  if (!saved) return waiting;
  waiting.machine.incarnation = saved->machine.incarnation;
  waiting.promise = std::move(saved->promise);
  if (waiting.machine == saved->machine) return waiting;
  throw std::runtime_error{"data directory " + self.data_dir + " is bootstrapping a cluster as " +
                           saved->machine.name + " at " + saved->machine.peer_urls[0].text() +
                           ", and holds no keys yet: start with that name and URL, or remove it"};
}

Beginning beginning_of_initial_member(const Waiting& self) {
  const InitialMembers& initial_members = self.promise.value().initial_members;
  return {{initial_cluster_of(initial_members), self.machine.name, token_of(initial_members)},
          self.token};
}

void log_start(const Log& log, const Decision& decision) {
  log.info("this member may start", {{"rule", decision.rule}});
}

// Pauses between two probes, longer while nothing changes, and says why. A reason that passes
// with the next probe is not worth a line, but a long series of such reasons is.
class Pauses {
 public:
  Pauses(const Log& log, const char* after_mistake)
      : reasons_{log}, after_mistake_{after_mistake} {}

  void pause(const std::string& reason, bool is_mistake) {
    const bool repeats = std::exchange(last_reason_, reason) == reason;
    const auto now = std::chrono::steady_clock::now();
    if (repeats || now >= due_at_) {
      is_mistake ? reasons_.warn(after_mistake_, reason)
                 : reasons_.info("waiting for the other machines", reason);
      if (!reason.empty()) due_at_ = now + kQuietMax;
    }
    length_ = repeats ? std::min(2 * length_, kLongest) : kShortest;
    std::this_thread::sleep_for(length_);
  }

 private:
  static constexpr std::chrono::milliseconds kShortest{50};
  static constexpr std::chrono::milliseconds kLongest{500};
  static constexpr std::chrono::seconds kQuietMax{5};

  WaitLog reasons_;
  const char* after_mistake_;
  std::string last_reason_;
  std::chrono::steady_clock::time_point due_at_ = std::chrono::steady_clock::now() + kQuietMax;
  std::chrono::milliseconds length_ = kShortest;
};

}  // namespace

Start::Start(Runtime& runtime, const Listeners& listeners)
    : runtime_{runtime},
      config_{runtime.config},
      listeners_{listeners},
      place_{data_layout(config_.member)},
      names_{place_},
      options_{config_, peer_client_options(config_)},
      self_{self_by_flags(config_)} {}

datadir::DataDir Start::open() {
  // Ask the other members before any file is created.
  std::optional<datadir::FirstCluster> first;
  if (!datadir::has_data(place_)) first = first_cluster();
  datadir::Settings settings = data_settings(config_);
  settings.first_cluster = [&] { return first ? *first : first_cluster(); };
  settings.admit = [this](const datadir::Stored& stored) { return admit(stored); };
  is_locked_ = true;
  return datadir::open_data_dir(settings, runtime_.loop, runtime_.clock, runtime_.log);
}

void Start::publish(std::variant<Waiting, Running> state) {
  Report report{self_.report.process, std::move(state)};
  if (presence_) return presence_->publish(std::move(report));
  presence_.emplace(runtime_, listeners_, std::move(report));
}

void Start::give_up_ports() {
  if (presence_) presence_->leave();
}

// ---- Without data

datadir::FirstCluster Start::first_cluster() {
  Beginning beginning = begin();
  make_member_dir(place_);
  names_.store(beginning.cluster_name, self_);
  PosixDisk disk;
  insist(remove_durably(disk, place_.name_taken));
  return std::move(beginning.first);
}

Beginning Start::begin() {
  const Log& log = runtime_.log;
  const bool is_repair = repair::has_note(place_);
  if (self_.expected > 0 && !is_repair) return found_or_join();
  if (config_.join.is_given() || is_repair) {
    publish(waiting_self(self_, place_));
    // Whatever the flags say, a member that has set its files aside belongs to its former cluster.
    return is_repair ? repair::rejoin({config_, place_, options_.as_peer, log})
                     : join::join_cluster(config_, options_, {}, log).value();
  }
  const bool founds = config::uses_discovery_service(config_) ||
                      config_.cluster.state != config::ClusterState::existing;
  if (founds && config_.cluster.is_read_replica) {
    throw std::runtime_error{
        "--read-replica cannot bootstrap a cluster, and " + self_.data_dir +
        " holds no data. Specify the cluster with --join, or check --data-dir"};
  }
  if (config::uses_discovery_service(config_)) {
    refuse_ignored_settings(config_);  // before the service registers this machine
    const discovery::Place place{place_.member, [&] { return make_with_parents(place_.member); },
                                 datadir::has_log(place_)};
    const discovery::Discovered found = discovery::discover(config_, place, log);
    return found_as_listed(found.cluster, found.token, self_.token);
  }
  const auto cluster = membership::parse_initial_cluster(config_.cluster.initial_cluster);
  if (!cluster) throw std::runtime_error{cluster.error().message};
  return config_.cluster.state == config::ClusterState::existing
             ? enter_as_listed(*cluster)
             : found_as_listed(*cluster, self_.token, self_.token);
}

Beginning Start::found_or_join() {
  std::unique_ptr<DiskLock> lock;
  if (!is_locked_) {
    make_member_dir(place_);
    auto locked = datadir::ExclusiveLock::take(place_);
    if (!locked) throw std::runtime_error{locked.error().message};
    lock = std::move(*locked);
  }
  Waiting waiting = waiting_self(self_, place_);
  if (waiting.promise && waiting.promise->stage == Promise::Stage::kept) {
    refuse_ignored_settings(config_);
    return beginning_of_initial_member(waiting);
  }
  ProbeOptions options = options_;
  options.needs_peer_tls = std::ranges::all_of(self_.report.peer_urls, &Url::is_tls);
  Bootstrapper bootstrapper{std::move(waiting), Rng{random_seed()}};
  publish(bootstrapper.report());
  Pauses pauses{runtime_.log, "cannot bootstrap or join a cluster"};
  std::optional<Beginning> outcome;
  while (!outcome) {
    const Actions actions = bootstrapper.step(probe_now(options, bootstrapper.also_ask()));
    // The first machine that would become an initial member exits, and the others wait for it.
    if (bootstrapper.report().promise) refuse_ignored_settings(config_);
    if (PosixDisk disk; actions.must_save) save_promise(disk, place_.member, bootstrapper.report());
    publish(bootstrapper.report());
    if (actions.action == Action::wait) {
      pauses.pause(actions.reason, actions.is_mistake);
    } else if (actions.action == Action::join) {
      outcome = join::join_cluster(config_, options, {}, runtime_.log);
    } else {
      outcome = beginning_of_initial_member(bootstrapper.report());
      runtime_.log.info(
          "bootstrapping a cluster",
          {{"cluster-id", to_hex(outcome->first.identity().cluster)},
           {"initial-cluster", membership::initial_cluster_text(initial_cluster_of(
                                   bootstrapper.report().promise->initial_members))}});
    }
  }
  return *std::move(outcome);
}

Probe Start::await_decision_as_listed(MemberId id, std::vector<Url> others,
                                      const std::optional<Running>& heard_before) {
  Self self = self_;
  self.data = Self::Data::listed;
  self.report.member = id;
  self.listed = std::move(others);
  ProbeOptions options = options_;
  options.left_out = self.report.peer_urls;
  // With an ignored setting, a running cluster that the probe misses would stop the start.
  const bool may_refuse =
      !problems_of_new_server(config_).empty() || config_.cluster.awaits_restore;
  const auto timeout = may_refuse ? kFullProbe : kQuickProbe;
  for (Pauses pauses{runtime_.log, "this member cannot start"};;) {
    Probe probe = probe_now(options, whom_to_ask(self), timeout);
    Probe all = probe;
    if (heard_before) all.running.push_back(*heard_before);
    const Decision decision = decide(self, all);
    if (decision.action == Action::refuse) throw std::runtime_error{decision.reason};
    if (decision.action == Action::start) {
      log_start(runtime_.log, decision);
      return probe;
    }
    publish(waiting_self(self_, place_));
    pauses.pause(decision.reason, decision.is_mistake);
  }
}

Beginning Start::found_as_listed(const InitialCluster& cluster, const std::string& token,
                                 std::string name) {
  datadir::FirstCluster first{cluster, config_.member.name, token};
  const wal::Identity identity = first.identity();
  const Probe probe =
      await_decision_as_listed(identity.member, others_of(cluster, config_.member.name));
  const bool is_late = std::ranges::any_of(probe.running, [&](const Running& each) {
    return each.cluster == identity.cluster && works(each, probe);
  });
  if (!is_late) refuse_ignored_settings(config_);
  return {std::move(first), std::move(name)};
}

Beginning Start::enter_as_listed(const InitialCluster& cluster) {
  peer::Question question{self_.listed, options_.as_peer, std::chrono::seconds{10}, 1};
  std::string failures;
  question.failed = [&](const Url& url, const Error& error) {
    failures += "; " + url.text() + ": " + error.message;
  };
  const auto lists = peer::ask_for_members(question);
  if (lists.empty()) {
    throw std::runtime_error{
        "no other member of --initial-cluster has sent its member list. Start one, or correct the "
        "peer URLs" +
        failures};
  }
  const auto find_me = [&](const peer::MemberList& list) {
    return membership::find_joining(list, cluster, config_.member.name, resolved);
  };
  question.enough = question.urls.size();
  peer::MemberList list = lists[0];
  if (!find_me(list)) {
    // The member that has responded first may not have applied `member add` yet.
    runtime_.log.info("a member list does not match --initial-cluster; asking all members");
    for (peer::MemberList& each : peer::ask_for_members(question)) {
      if (find_me(each)) list = std::move(each);
    }
  }
  const auto me = find_me(list);
  if (!me) throw std::runtime_error{me.error().message};
  const Probe probe = await_decision_as_listed(
      me->id, self_.listed, Running{.cluster = list.id, .members = list.members});
  question.timeout = std::chrono::seconds{1};
  auto versions = peer::ask_for_cluster_versions(question);
  for (int i = 1; i < kQuestionsMax && is_undecided(versions); ++i) {
    std::this_thread::sleep_for(kPauseBetween);
    versions = peer::ask_for_cluster_versions(question);
  }
  check_versions(versions);
  const Decision chosen = decide({.report = {.cluster = list.id}, .data = Self::Data::none}, probe);
  return {datadir::FirstCluster{wal::Identity{list.id, me->id}}, chosen.cluster_name};
}

// ---- With data

datadir::Admission Start::admit(const datadir::Stored& stored) {
  const raft::Restored& raft = stored.raft;
  Running& me = self_.report;
  me.cluster = stored.identity.cluster;
  me.member = stored.identity.member;
  me.members = stored.roster.members.list();
  me.removed = stored.roster.members.removed();
  me.last_term = raft.entries.empty() ? raft.start_term : raft.entries.back().term;
  me.last_index = Index{raft.start_index.value() + raft.entries.size()};
  self_.was_forced = stored.was_forced;
  self_.data = stored.is_unused ? Self::Data::unused : Self::Data::used;
  if (datadir::is_just_restored(raft)) {
    self_.data = Self::Data::restored;
    if (self_.token != kDefaultToken) names_.store(self_.token, self_);
  }
  names_.load(self_);
  const Decision decision = await_decision();
  if (decision.action == Action::refuse) throw std::runtime_error{decision.reason};
  if (decision.action == Action::removed) {
    runtime_.log.warn("this member cannot start", {{"reason", decision.reason}});
    throw Removed{};
  }
  if (decision.action != Action::discard) {
    log_start(runtime_.log, decision);
    names_.note_start(self_, runtime_.log);
    return datadir::Admission::start;
  }
  config::check_first_join(config_);
  runtime_.log.warn("starting with an empty data directory because of --join",
                    {{"reason", decision.reason}});
  self_ = self_by_flags(config_);
  return datadir::Admission::discard;
}

Decision Start::await_decision() {
  if (!must_ask_first(self_)) return decide(self_, {});
  Running& me = self_.report;
  publish(me);
  Pauses pauses{runtime_.log, "this member cannot start"};
  // The addresses of a cluster of one or of a forced member may be all that keeps it from starting.
  const bool has_time = me.is_forced || me.members.size() == 1;
  bool accepts_unreachable = !has_time;
  ProbeOptions options = options_;
  options.asks_for_leader = me.is_forced;
  for (;;) {
    const Probe probe = probe_now(options, whom_to_ask(self_), has_time ? kFullProbe : kQuickProbe);
    Decision decision = decide(self_, probe);
    // One lost response must not make a second cluster.
    if (decision.action == Action::start && !probe.has_heard_all && !accepts_unreachable) {
      accepts_unreachable = true;
      decision = {.action = Action::wait,
                  .reason = "no response from " + described(probe.unreachable) + "; retrying once"};
    }
    if (decision.action != Action::wait && decision.action != Action::yield) return decision;
    me.phase =
        decision.action == Action::yield ? Running::Phase::yielding : Running::Phase::claiming;
    publish(me);
    pauses.pause(decision.reason, decision.is_mistake);
  }
}

}  // namespace quorate::bootstrap
