#include "server/wiring/server.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <unistd.h>
#include <utility>

#include "common/stop_process.h"
#include "common/sys/event_loop.h"
#include "common/sys/pulse.h"
#include "common/text/hex.h"
#include "common/version.h"
#include "server/bootstrap/repair/repair.h"
#include "server/bootstrap/start.h"
#include "server/datadir/directory_lock.h"
#include "server/runtime/listening.h"
#include "server/runtime/part_settings.h"
#include "server/runtime/runtime.h"
#include "server/wiring/auditing.h"
#include "server/wiring/cluster.h"
#include "server/wiring/corruption_monitor.h"
#include "server/wiring/frontend.h"
#include "server/wiring/notify.h"
#include "server/wiring/process.h"
#include "server/wiring/ready_text.h"
#include "server/wiring/storage.h"
#include "server/wiring/tasks/credential_monitor.h"
#include "server/wiring/tasks/root_setup.h"
#include "server/wiring/watchdog.h"

namespace quorate {
namespace {

// Calls under way get this long to finish, plus two election timeouts.
constexpr std::chrono::seconds kStopTimeout{3};
// After that, the last responses and messages get this long to be sent.
constexpr std::chrono::milliseconds kLastWords{500};
constexpr std::chrono::milliseconds kStopStep{10};
// A member that needs this long to load its data never lets systemd end the start. Otherwise, after
// a power cut, each member could be restarted before the others have loaded theirs.
constexpr std::chrono::seconds kLongLoad{10};
// Stands in for the signal when the member stops for a repair.
constexpr int kForRepair = -1;

// How far the stop has come.
enum class Stage : std::uint8_t { none, draining, left, ended };

void set_constant_metrics(const config::Config& config, const wal::Identity& identity,
                          metrics::Server& server) {
  server.quorate_version.with({std::string{project_version()}}).set(1);
  for (const config::FeatureInfo& each : config::all_features()) {
    server.feature_enabled.with({std::string{each.name}, std::string{stage_name(each.stage)}})
        .set(config.features.enabled(each.feature) ? 1 : 0);
  }
  server.go_version.with({std::string{kGoVersion}}).set(1);
  server.id.with({to_hex(identity.member)}).set(1);
  server.cluster_id.with({to_hex(identity.cluster)}).set(1);
  server.quota_backend_bytes.set(static_cast<double>(config.storage.quota_backend_bytes));
}

}  // namespace

// Thread: main.
struct Server::Parts {
  Parts(const config::Loaded& loaded, const Clock& clock);
  ~Parts();

  void start();
  void run_loop();
  void serve_clients();
  void extend_start_while_busy();
  void take_notice(int signal);
  void stop(int signal);
  void stop_now();
  void stop_for_corruption();
  void begin_stop();
  void continue_stop();
  void leave();
  void end();

  // Each part is built from those before it, and destroyed before them.
  const OutputSink& log_sink;
  const bool allows_plain_lines;
  Runtime runtime;
  Auditing auditing{runtime};
  std::optional<StartExtension> start_extension{std::in_place};  // until it serves or stops
  const Clock::Steady load_begun = runtime.clock.now();
  std::optional<SignalWatch> signal_watch;        // from start() until the storage is closed
  v3::MethodTable methods{runtime.metrics.grpc};  // outlives the calls that the replica holds
  // Before the storage: a bad file or a port in use must leave no data directory.
  std::string root_password = read_root_password(runtime.config);
  Listeners listeners{runtime};
  bootstrap::Start beginning{runtime, listeners};
  Storage storage{runtime, beginning};
  CorruptionMonitor corruption{runtime, storage};
  Cluster cluster{runtime, storage, beginning, [this] { stop_now(); }};
  CredentialMonitor credentials{runtime, listeners};
  Frontend frontend{runtime, listeners, methods, storage, cluster, auditing};
  RootSetup root_setup{runtime, cluster.replica(), frontend.passwords(), auditing.log(),
                       std::move(root_password)};

  const bool has_loaded_long = runtime.clock.now() - load_begun >= kLongLoad;
  int stop_signal = 0;
  Clock::Steady stop_deadline{};  // of the current step of the shutdown
  Stage stage = Stage::none;
  bool is_hurried = false;  // by stop_now(); the member then saves nothing for its next start
};

Server::Parts::Parts(const config::Loaded& loaded, const Clock& clock)
    : log_sink{*loaded.sink},
      allows_plain_lines{loaded.allows_plain_lines},
      runtime{loaded.config, clock, loaded.log} {
  auditing.start(cluster.replica().node().last_index());
  cluster.replica().proposer().set_listener(auditing.own_changes());
  set_constant_metrics(loaded.config, storage.data().identity, runtime.metrics.server);
  runtime.loop.at_turn_end([this] { cluster.end_turn(); });
  listeners.flush_at_turn_end();
}

// Requests under way refer to all parts. So first end the requests wherever they wait: on a
// connection, in a worker, in the backend or in the loop.
Server::Parts::~Parts() {
  root_setup.stop();
  credentials.stop();
  corruption.close();
  frontend.close();
  const bool saves_index = corruption.may_save_index() && stop_signal != kForRepair;
  if (saves_index && !is_hurried) cluster.flush_backend();
  cluster.close();
  storage.close();
  if (!saves_index) cluster.remove_index();
  if (saves_index && !is_hurried) cluster.save_index();
  runtime.loop.discard();
  auditing.stop(cluster.replica().node().last_index());
}

void Server::Parts::start() {
  net::Loop& loop = runtime.loop;
  corruption.start(
      cluster.replica(), cluster.transport(), [this] { stop_for_corruption(); },
      [this] { frontend.report_corruption(); });
  storage.start([this] {
    cluster.start([this] {
      if (stage >= Stage::left) return;
      start_extension.reset();
      corruption.serves();
      if (stage == Stage::none) root_setup.start([this] { serve_clients(); });
    });
    // Not earlier: a tick applies an initial member's first entries, so they must be durable. And
    // it asks the other members, whom the transport knows only after the start.
    runtime.loop.at_pace(runtime.config.raft.heartbeat_interval, [this](std::uint64_t heartbeats) {
      if (stage < Stage::left) cluster.tick(heartbeats);
      frontend.check_leader();
      return cluster.pause();
    });
  });
  loop.every(std::chrono::seconds{1}, [this](std::uint64_t) {
    if (stage >= Stage::left) return;
    extend_start_while_busy();
    storage.tick();
    if (corruption.found()) cluster.note_corruption();
    cluster.run_tasks();
    credentials.tick();
    auditing.count_lost_lines();
    if (stage == Stage::none) corruption.tick();
  });
  auto signals = requests_to_end();
  const auto notices = heeded_notices();
  signals.insert(signals.end(), notices.begin(), notices.end());
  signal_watch.emplace(loop.event_loop(), signals, [this, notices](int signal) {
    std::ranges::count(notices, signal) > 0 ? take_notice(signal) : stop(signal);
  });
  beginning.give_up_ports();
  frontend.open();  // probes get a response before there is a quorum
}

void Server::Parts::run_loop() {
  Pulse& pulse = Pulse::of_this_thread();
  pulse.beat();
  runtime.loop.every(std::chrono::seconds{1}, [&pulse](std::uint64_t) { pulse.beat(); });
  const Watchdog watchdog{{{"the main thread", pulse},
                           {"the WAL's thread", storage.data().wal->pulse()},
                           {"the backend's thread", storage.backend().writer_pulse()}},
                          runtime.log};
  runtime.loop.run();
}

void Server::Parts::serve_clients() {
  frontend.serve_clients();
  if (allows_plain_lines && ::isatty(STDERR_FILENO) == 1) {
    log_sink.tell(ready_text(runtime.config, cluster.replica().access().is_on()));
  }
}

void Server::Parts::take_notice(int signal) {
  if (signal == SIGUSR1) return cluster.dump_to_log();
  log_sink.reopen();
  if (auditing.log() != nullptr) auditing.log()->reopen();
  runtime.log.info("received signal; reopening the log files", {{"signal", "hangup"}});
}

// A member that has a leader is catching up, even while the leader still prepares a snapshot. One
// that only waits for a quorum lets systemd's timeout pass, so that `systemctl start` returns.
void Server::Parts::extend_start_while_busy() {
  if (!start_extension) return;
  const replica::RaftStatus raft = cluster.replica().raft_status();
  const bool is_busy = raft.leader != MemberId{} || raft.applied < raft.commit ||
                       cluster.replica().is_installing_snapshot();
  is_busy || has_loaded_long ? start_extension->resume() : start_extension->pause();
}

// ---- Stopping
//
// Every stop takes the steps begin_stop(), leave() and end(), so that each open call gets a
// response. Only the time before leave() differs.

// The member sends its clients elsewhere, transfers its leadership, and takes part in Raft until
// the calls under way have finished.
void Server::Parts::stop(int signal) {
  if (std::exchange(stop_signal, signal) != 0) return stop_now();
  const char* const name =
      signal == SIGTERM ? "terminated" : (signal == SIGINT ? "interrupt" : "hangup");
  if (signal == kForRepair) {
    runtime.log.warn("shutting down for a repair");
  } else {
    runtime.log.info("received signal; shutting down", {{"signal", name}});
  }
  begin_stop();
  continue_stop();
}

// After a second signal, or if the member may not go on. The calls under way fail.
void Server::Parts::stop_now() {
  if (stage >= Stage::left) return;
  is_hurried = true;
  begin_stop();
  leave();
  stop_deadline = runtime.clock.now() + kLastWords;  // for the requests that are on their way
  continue_stop();
}

void Server::Parts::stop_for_corruption() {
  if (!runtime.config.checks.auto_repair) return stop_now();
  if (stage == Stage::none) stop(kForRepair);
}

void Server::Parts::begin_stop() {
  if (stage != Stage::none) return;
  stage = Stage::draining;
  start_extension.reset();
  root_setup.stop();
  stop_deadline = runtime.clock.now() + kStopTimeout + 2 * runtime.config.raft.election_timeout;
  // Clients must learn of the shutdown before their streams end, or they would reopen them here.
  frontend.drain_clients();
  frontend.end_endless_calls();
  frontend.release_early_requests();
  runtime.loop.every(kStopStep, [this](std::uint64_t) { continue_stop(); });
}

void Server::Parts::continue_stop() {
  const bool is_late = runtime.clock.now() >= stop_deadline;
  if (stage == Stage::ended) {
    if (!is_hurried && cluster.backups().is_finishing()) return;
    if (listeners.connections() == 0 || is_late) runtime.loop.stop();
    return;
  }
  frontend.end_endless_calls();
  const bool has_stepped_down = stage == Stage::left || cluster.step_down();
  if (is_late || (has_stepped_down && listeners.clients.connections() == 0)) end();
}

// Fails all calls, and leaves Raft.
void Server::Parts::leave() {
  stage = Stage::left;
  if (cluster.is_removed()) frontend.report_removal();
  frontend.refuse_calls();
  cluster.stop();
  frontend.end_all_calls();
  listeners.peers.drain();
  listeners.monitors.drain();
}

void Server::Parts::end() {
  if (stage == Stage::draining) {
    if (const std::size_t left = listeners.clients.connections(); left > 0) {
      runtime.log.warn("aborting requests that did not finish before shutdown",
                       {{"connections", left}});
    }
    leave();
  }
  stage = Stage::ended;
  stop_deadline = runtime.clock.now() + kLastWords;
  listeners.clients.drain();
}

Server::Server(const config::Loaded& loaded, const Clock& clock)
    : parts_{std::make_unique<Parts>(loaded, clock)} {}

Server::~Server() = default;

int Server::run() {
  parts_->start();
  parts_->run_loop();
  const auto& corruption = parts_->corruption.found();
  const bool is_fatal =
      corruption && corruption->effect() == datadir::CorruptionError::Effect::fatal;
  if (is_fatal && !parts_->runtime.config.checks.auto_repair) {
    stop_process(corruption->what() + std::string{repair::kFlagAdvice});
  }
  if (const auto& refusal = parts_->cluster.watch().refusal()) throw std::runtime_error{*refusal};
  const auto& why = parts_->cluster.halted();
  if (parts_->stop_signal > 0) {
    if (why) throw std::runtime_error{*why};
    return parts_->stop_signal;
  }
  end_at_once_on_request();  // the loop takes no signal any more, and a repair would outlive it
  // A repair goes by the paths, and would set aside the files that are there now.
  if ((why || corruption) && datadir::has_moved(data_layout(parts_->runtime.config.member))) {
    throw std::runtime_error{why ? *why : corruption->finding()};
  }
  if (why && parts_->cluster.is_corrupt()) throw datadir::CorruptionError{*why};
  if (why && corruption) {
    using datadir::CorruptionError;
    throw CorruptionError{*why, "", CorruptionError::Effect::fatal, corruption->evidence()};
  }
  if (why) throw std::runtime_error{*why};
  if (corruption && parts_->stop_signal == kForRepair) throw datadir::CorruptionError{*corruption};
  return 0;
}

}  // namespace quorate
