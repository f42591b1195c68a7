#include "server/wiring/corruption_monitor.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "common/rng.h"
#include "server/bootstrap/repair/facts.h"
#include "server/bootstrap/repair/repair.h"
#include "server/bootstrap/repair/set_aside.h"
#include "server/runtime/part_settings.h"
#include "server/runtime/peers.h"

namespace quorate {
namespace {

using datadir::CorruptionError;

// A check makes every voter read its whole history, so the pauses between them double.
constexpr std::chrono::seconds kComparePauseFirst{2};
constexpr std::chrono::seconds kComparePauseMax{600};
constexpr std::chrono::seconds kAssessPause{2};
// Two corrupt members must not stop at the same moment again and again.
constexpr std::uint64_t kAssessSpreadMilliseconds = 2000;
constexpr int kLoginAttempts = 3;
constexpr std::chrono::seconds kLoginPause{5};

std::chrono::milliseconds assess_spread() {
  return std::chrono::milliseconds{random_seed() % kAssessSpreadMilliseconds};
}

}  // namespace

CorruptionMonitor::CorruptionMonitor(Runtime& runtime, Storage& storage)
    : runtime_{runtime}, place_{data_layout(runtime.config.member)} {
  PosixDisk disk;
  former_ = repair::former_identities(disk, place_);
  storage.backend().on_corruption(std::bind_front(&CorruptionMonitor::backend_corrupt, this));
}

void CorruptionMonitor::start(replica::Replica& replica, replica::PeerPort& peers,
                              std::function<void()> stop, std::function<void()> report) {
  replica_ = &replica;
  peers_ = &peers;
  stop_ = std::move(stop);
  report_ = std::move(report);
  replica.reads().rows().on_corruption(
      [this](const std::string& message) { backend_corrupt({.finding = message}); });
}

void CorruptionMonitor::serves() {
  repair::unmark_restored(place_);
  check_login();
  if (!repair::has_note(place_)) return;
  PosixDisk disk;
  if (const Status ended = repair::end_repair(disk, place_); !ended) {
    runtime_.log.warn("failed to delete the repair state file", {{"error", ended.error().message}});
  }
  runtime_.log.info("this member is repaired");
  disarm_former();
}

void CorruptionMonitor::tick() {
  if (found_) assess();
  if (!replica_->position().is_serving) return;
  disarm_former();
  if (found_) return;
  check_login();
  look_at_alarm();
}

// ---- From corruption to the stop

void CorruptionMonitor::backend_corrupt(const backend::Corruption& found) {
  const auto evidence = found.is_confirmed ? CorruptionError::Evidence::confirmed
                                           : CorruptionError::Evidence::unconfirmed;
  if (!found.stops_writes) {
    if (!found_) is_found_by_read_ = true;
    return found_bearable(found.finding, evidence);
  }
  found_.emplace(found.finding, "", CorruptionError::Effect::fatal, evidence);
  is_found_by_read_ = false;
  stop_();
}

void CorruptionMonitor::found_bearable(const std::string& finding,
                                       CorruptionError::Evidence evidence) {
  if (found_) return;
  found_.emplace(finding, "", CorruptionError::Effect::bearable, evidence);
  runtime_.metrics.server.is_corrupt.set(1);
  const bool repairs = runtime_.config.checks.auto_repair;
  runtime_.log.error("this member is damaged",
                     {{"finding", finding + std::string{repairs ? "" : repair::kFlagAdvice}}});
  assess_at_ = runtime_.clock.now() + assess_spread();
  report_();
}

void CorruptionMonitor::assess() {
  if (!runtime_.config.checks.auto_repair || is_assessing_) return;
  if (runtime_.clock.now() < assess_at_) return;
  is_assessing_ = true;
  const wal::Identity me{replica_->config().cluster, replica_->config().id};
  worker().post([this, me, urls = others(&membership::Member::peer_urls)] {
    const config::Config& config = runtime_.config;
    repair::Facts facts = repair::outer_facts(config, place_);
    facts.cluster = me.cluster;
    facts.member = me.member;
    facts.other_urls = urls;
    facts.is_alone = urls.empty();
    facts.is_running = true;
    const repair::Context context{config, place_, peer_client_options(config), runtime_.log};
    runtime_.loop.post(
        [this, assessment = repair::assess(context, facts)] { assessed(assessment); });
  });
}

// Even a refusal may end: the operator may add members, or delete kept files.
void CorruptionMonitor::assessed(const repair::Assessment& assessment) {
  if (assessment.kind == repair::Assessment::Kind::repair) return stop_();
  is_assessing_ = false;
  assess_at_ = runtime_.clock.now() + kAssessPause + assess_spread();
  if (std::exchange(reason_, assessment.reason) == assessment.reason) return;
  runtime_.log.warn("the repair is postponed; this member keeps its files",
                    {{"reason", assessment.reason}});
}

// ---- The alarm

void CorruptionMonitor::look_at_alarm() {
  const bool is_named =
      replica_->state().alarms().has({etcdserverpb::CORRUPT, replica_->config().id});
  const bool was_named = std::exchange(is_named_, is_named);
  if (!is_named) return;
  const bool repairs = runtime_.config.checks.auto_repair;
  if (!was_named) {
    runtime_.log.error("the CORRUPT alarm names this member" +
                       std::string{repairs
                                       ? "; it verifies its data and compares it with the others"
                                       : repair::kFlagAdvice});
    has_said_outvoted_ = false;
    compare_at_ = runtime_.clock.now();
    compare_pause_ = kComparePauseFirst;
  }
  if (!repairs || hashes_pending_ > 0 || runtime_.clock.now() < compare_at_) return;
  compare_at_ = runtime_.clock.now() + compare_pause_;
  compare_pause_ = std::min(2 * compare_pause_, kComparePauseMax);
  // The alarm blocks writes and compactions, so all members come to the same two revisions.
  compare(Revision{});
  if (const Revision compacted = replica_->store().compacted(); compacted > Revision{}) {
    compare(compacted);
  }
}

// An alarm alone proves nothing: a client may raise one, and etcd's leader blames the followers
// even if it is the corrupt one.
void CorruptionMonitor::compare(Revision at) {
  const auto hashes = std::make_shared<RevisionHashes>();  // shared by the responses
  const std::vector<MemberId> all = replica_->node().conf_state().voters;
  const auto arrived = [this, hashes, count = all.size()] { judge(*hashes, count); };
  ++hashes_pending_;
  replica_->hash_kv({.at = at}, [this, hashes, arrived](const Result<replica::KvHash>& hash) {
    --hashes_pending_;
    if (hash) hashes->own = *hash;
    arrived();
  });
  for (const MemberId voter : all) {
    if (voter == replica_->config().id) continue;
    peers_->ask_hash(voter, {.at = at},
                     [hashes, arrived, voter](const Result<replica::KvHash>& hash) {
                       if (hash) hashes->others.add(voter, *hash);
                       arrived();
                     });
  }
}

// This member has a hash, so its own data verifies. Only an independent majority overrules that.
void CorruptionMonitor::judge(const RevisionHashes& hashes, std::size_t voters) {
  if (!hashes.own || !hashes.others.contradicts(*hashes.own, voters)) return;
  const std::string finding = "the hash of its history up to revision " +
                              std::to_string(hashes.own->at.value()) +
                              " differs from that of a majority of the voters";
  if (hashes.others.refutes(*hashes.own, voters)) {
    return found_bearable(finding, CorruptionError::Evidence::confirmed);
  }
  if (std::exchange(has_said_outvoted_, true)) return;
  runtime_.log.error(
      "--auto-repair will not repair this member",
      {{"reason",
        finding + ", but its own data passes verification, and theirs may be copies of one "
                  "another. Compare the members' keys, and replace the members that are wrong"}});
}

// If the proposal is lost, a later tick makes another.
void CorruptionMonitor::disarm_former() {
  const replica::StateMachine& state = replica_->state();
  const auto named = std::ranges::find_if(former_, [&](MemberId id) {
    return state.members().find(id) == nullptr && state.alarms().has({etcdserverpb::CORRUPT, id});
  });
  if (named == former_.end() || std::exchange(is_disarming_, true)) return;
  etcdserverpb::AlarmRequest request;
  request.set_action(etcdserverpb::AlarmRequest::DEACTIVATE);
  request.set_memberid(named->value());
  request.set_alarm(etcdserverpb::CORRUPT);
  replica_->proposer().propose_own(
      {}, std::move(request),
      [this](const replica::Command&, const Result<replica::Applied>&) { is_disarming_ = false; });
}

// ---- The login

// The operator should learn of a wrong login or certificate long before the corruption.
void CorruptionMonitor::check_login() {
  const config::Config& config = runtime_.config;
  if (!config.checks.auto_repair) return;
  const bool has_auth = replica_->access().is_on();
  if (std::exchange(had_auth_, has_auth) != has_auth) login_attempts_ = 0;
  if (login_attempts_ >= kLoginAttempts || runtime_.clock.now() < login_at_) return;
  std::vector<std::string> urls = others(&membership::Member::client_urls);
  const bool has_tls = std::ranges::any_of(config.cluster.advertise_client_urls, &Url::is_tls);
  if (urls.empty() || (!has_auth && !has_tls)) return;
  login_at_ = Clock::Steady::max();
  worker().post([this, cluster = replica_->config().cluster, urls = std::move(urls)] {
    const Status status = repair::check_login(runtime_.config, cluster, urls);
    runtime_.loop.post([this, status] { login_checked(status); });
  });
}

// The others may just be starting, so only a refusal counts at once.
void CorruptionMonitor::login_checked(const Status& status) {
  login_at_ = runtime_.clock.now() + kLoginPause;
  const bool may_pass = !status && (status.error().code == Code::unavailable ||
                                    status.error().code == Code::deadline_exceeded);
  if (may_pass && ++login_attempts_ < kLoginAttempts) return;
  login_attempts_ = kLoginAttempts;
  if (status) return runtime_.log.info("--auto-repair is permitted to change the membership");
  runtime_.log.warn("--auto-repair could not repair this member",
                    {{"reason", status.error().message}});
}

// ---- Small questions

WorkerThread& CorruptionMonitor::worker() {
  return thread_ ? *thread_ : thread_.emplace("repair");
}

std::vector<std::string> CorruptionMonitor::others(
    std::vector<std::string> membership::Member::*urls) const {
  std::vector<std::string> all;
  for (const membership::Member& member : replica_->state().members().list()) {
    if (member.id == replica_->config().id) continue;
    all.insert(all.end(), (member.*urls).begin(), (member.*urls).end());
  }
  return all;
}

}  // namespace quorate
