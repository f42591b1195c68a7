// The member's start, its periodic checks and its shutdown.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <limits>
#include <utility>

#include "common/sys/disk_space.h"
#include "common/sys/heap.h"
#include "server/notify.h"
#include "server/part_settings.h"
#include "server/parts.h"
#include "server/process.h"
#include "server/state_log.h"

namespace quorate {
namespace {

// The interval between ticks while the replica is at rest. Each wake-up costs a tenth of a
// millisecond, mostly for cold caches. A timer that starts in between may be late by this much; the
// shortest TTL is a second.
constexpr std::chrono::milliseconds kRest{500};

// With fewer free bytes the disk counts as full, because most puts would be refused.
constexpr std::uint64_t kDiskSpaceMin = 1'000'000;

// As in etcd, a stream that needs a leader outlasts an ordinary election.
constexpr std::uint64_t kElectionsWithoutLeader = 3;

// Requests are still accepted for this long after the signal to stop, because their clients may not
// know of the shutdown yet.
constexpr std::chrono::milliseconds kStopGrace{500};
// Calls under way get this long to finish, plus two election timeouts.
constexpr std::chrono::seconds kStopTimeout{3};
// After that, the last responses and messages get this long to be sent.
constexpr std::chrono::milliseconds kLastWords{500};
constexpr std::chrono::milliseconds kStopStep{10};

}  // namespace

// As etcd counts them: one for each follower that has waited for more than two intervals.
void Server::Parts::count_late_heartbeats() {
  if (replica->raft_status().role != raft::Role::leader) return;
  metrics.server.heartbeat_send_failures.add(peers->transport().peers().size());
}

void Server::Parts::look_at_leader() {
  heartbeats_without_leader = services->has_leader() ? 0 : heartbeats_without_leader + 1;
  if (heartbeats_without_leader < kElectionsWithoutLeader * config.raft.election_ticks()) return;
  heartbeats_without_leader = 0;
  services->lasting.end_streams_that_need_leader(replica::no_leader());
}

void Server::Parts::start() {
  const auto heartbeat = config.raft.heartbeat_interval;
  if (data.bootstrap) {
    data.wal->append(*std::exchange(data.bootstrap, std::nullopt),
                     [this](const wal::WriteStats&) { start_replica(); });
  } else {
    loop.post([this] { start_replica(); });
  }
  const auto heartbeats_at_rest = static_cast<std::uint64_t>(std::max<long>(kRest / heartbeat, 1));
  loop.at_pace(heartbeat, [this, heartbeats_at_rest](std::uint64_t heartbeats) {
    if (heartbeats > 2) count_late_heartbeats();
    // Make up the ticks that were skipped at rest. More than `heartbeats_at_rest` can have passed
    // only if the process was stalled.
    const bool has_rested = heartbeats <= heartbeats_at_rest && replica->is_at_rest();
    for (auto ticks = has_rested ? heartbeats : 1; ticks > 0; --ticks) replica->tick();
    look_at_leader();
    auto_compactor->tick();
    return replica->is_at_rest() ? heartbeats_at_rest : 1;
  });
  loop.every(std::chrono::seconds{1}, [this](std::uint64_t) {
    data.backend->tick();
    data.wal->tick();
    backups->tick(*replica);
    version_monitor->tick();
    look_at_disks();
  });
  auto signals = requests_to_end();
  signals.push_back(SIGUSR1);
  loop.on_signals(signals, [this](int signal) {
    signal == SIGUSR1 ? log_state(*replica, *data.wal, log) : stop(signal);
  });
  // The calls that six followers forward fit into the connections that the leader reserves for
  // members.
  services->leader_gate.set_limit(std::clamp<std::size_t>(limits.connections_max / 64, 4, 128));
  // Probes are served from now on. Clients wait until serve_clients().
  services->phase = v3::Phase::starting;
  port.delay_prefaces();
  port.admit_probes(v3::is_monitor_path);
  port.open(*application, client_threads(config.limits));
  metrics_port.open(*metrics_handlers);
  peer_port.open(*raft_handlers);
  for (const Url& url : config.listen.peer_urls) {
    log.info("serving peer traffic", {{"address", url.host()}});
  }
}

// A file system can take long to report its free space, so a worker thread asks.
void Server::Parts::look_at_disks() {
  step_down->look_at_disk(wal_port->waits(), is_disk_full);
  if (std::exchange(is_asking_disks, true)) return;
  disk_worker.post([this] {
    std::uint64_t free_bytes = std::numeric_limits<std::uint64_t>::max();
    for (const auto& directory : {config.member.data_dir, config.member.wal_dir}) {
      const auto disk = directory.empty() ? std::nullopt : disk_space(directory);
      if (disk) free_bytes = std::min(free_bytes, disk->bytes());
    }
    loop.post([this, free_bytes] { note_disk_space(free_bytes); });
  });
}

void Server::Parts::note_disk_space(std::uint64_t free_bytes) {
  is_asking_disks = false;
  const bool is_full = free_bytes < kDiskSpaceMin;
  replica->quota().set_disk_space(is_full ? 0 : free_bytes);
  if (is_full) step_down->look_at_disk(wal_port->waits(), is_full);
  if (is_full == std::exchange(is_disk_full, is_full)) return;
  if (is_full) {
    log.error("the disk of the data directory is nearly full: puts are refused until it has room",
              {{"data-dir", config.member.data_dir}, {"wal-dir", config.member.wal_dir}});
  } else {
    log.info("the disk of the data directory has room again");
  }
}

void Server::Parts::start_replica() {
  snapshots.serve(*replica);
  peers->open(*replica);
  // Post the call, because the replica is in the middle of its work when it calls back.
  replica->start([this] { loop.post([this] { serve_clients(); }); });
}

void Server::Parts::serve_clients() {
  if (stop_signal != 0) return;
  services->phase = v3::Phase::serving;
  port.send_preface();
  log.info("ready to serve client requests");
  notify_ready();
  helper.post(release_start_pages);
  for (const Url& url : config.listen.client_urls) {
    log.info(url.is_tls() ? "serving client traffic securely"
                          : "serving client traffic insecurely; this is strongly discouraged!",
             {{"traffic", "grpc+http"}, {"address", url.host()}});
  }
  application->release_early_requests();
}

// Called when peers report that this member was removed. Its data is of no use to any cluster.
void Server::Parts::removed() {
  log.warn("server error", {{"error", "the member has been permanently removed from the cluster"}});
  log.warn("data-dir used by this member must be removed");
  loop.stop();
}

// The member sends its clients elsewhere, transfers its leadership, and takes part in Raft until
// the calls under way have finished.
void Server::Parts::stop(int signal) {
  if (std::exchange(stop_signal, signal) != 0) return loop.stop();  // a second signal stops at once
  const char* const name =
      signal == SIGTERM ? "terminated" : (signal == SIGINT ? "interrupt" : "hangup");
  log.info("received signal; shutting down", {{"signal", name}});
  if (services->phase == v3::Phase::serving) services->phase = v3::Phase::stopping;
  stop_deadline = clock.now() + kStopTimeout + 2 * config.raft.election_timeout;
  // Clients must learn of the shutdown before their streams end, or they would reopen them here.
  port.drain(kStopGrace);
  continue_stop();
  application->release_early_requests();
  loop.every(kStopStep, [this](std::uint64_t) { continue_stop(); });
}

void Server::Parts::continue_stop() {
  const bool is_late = clock.now() >= stop_deadline;
  if (has_ended) {
    const auto left = port.connections() + peer_port.connections() + metrics_port.connections();
    if (left == 0 || is_late) loop.stop();
    return;
  }
  services->lasting.end_endless(replica::stopped());
  v2_context->waits.end_all();
  const bool has_stepped_down = step_down->before_stop();
  if (is_late || (has_stepped_down && port.connections() == 0)) end();
}

void Server::Parts::end() {
  has_ended = true;
  stop_deadline = clock.now() + kLastWords;
  if (port.connections() > 0) {
    log.warn("some calls did not finish before the stop; they fail",
             {{"connections", port.connections()}});
  }
  services->leader_gate.fail_waiting(replica::stopped());
  backups->finish(*replica);
  replica->stop();
  peers->port().set_members({});
  services->lasting.end_all(replica::stopped());
  port.drain();
  peer_port.drain();
  metrics_port.drain();
}

}  // namespace quorate
